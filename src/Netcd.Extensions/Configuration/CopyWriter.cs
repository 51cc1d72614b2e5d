namespace Netcd.Extensions.Configuration;

/// <summary>Decides when the settings of a source replace its last good copy. Thread-safe.</summary>
/// <param name="copy">The file.</param>
/// <param name="source">The source.</param>
/// <param name="problems">Receives the reasons for which the copy is not written.</param>
internal sealed class CopyWriter(LastGoodCopy copy, EtcdConfigurationSource source, ProblemReports problems)
    : IDisposable
{
    /// <summary>How long a host that does not report its start must survive before its settings are saved.</summary>
    private static readonly TimeSpan TrialPeriod = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private SettingsSnapshot? _current;
    private Timer? _trial;
    private bool _isDisposed;

    /// <summary>Records the settings in use. Earlier ones are no longer saved.</summary>
    public void OnApplied(SettingsSnapshot settings)
    {
        lock (_gate)
        {
            EndTrial();
            _current = settings;
        }
    }

    /// <summary>Saves the settings from startup, when no listener exists yet that could have rejected them.</summary>
    /// <param name="settings">The settings.</param>
    /// <param name="confirm">Called if a host has not reported its start within the trial period.</param>
    public void SaveFromStartup(SettingsSnapshot settings, Action confirm)
    {
        if (source.IsOfHost && copy.DiffersFrom(settings))
        {
            lock (_gate)
            {
                _trial = _isDisposed ? null : new Timer(_ => confirm(), null, TrialPeriod, Timeout.InfiniteTimeSpan);
            }
        }
        else
        {
            Save(settings, isAccepted: true);
        }
    }

    /// <summary>Ends the trial period, and returns the settings that were waiting for its end, or null.</summary>
    public SettingsSnapshot? EndTrial()
    {
        lock (_gate)
        {
            SettingsSnapshot? waiting = _trial is null ? null : _current;
            _trial?.Dispose();
            _trial = null;
            return waiting;
        }
    }

    /// <summary>Writes the settings to the copy, or records their rejection, if they are still in use.</summary>
    public void Save(SettingsSnapshot settings, bool isAccepted, bool isByOptions = false) => Write(() =>
    {
        if (!ReferenceEquals(settings, _current))
        {
            return;
        }

        if (isAccepted)
        {
            copy.Write(settings);
        }
        else
        {
            copy.Reject(settings, isByOptions);
        }
    });

    /// <summary>Keeps the copy under another name, because the cluster may no longer have its settings.</summary>
    public void SetAside()
    {
        string? path = null;
        Write(() => path = copy.SetAside());
        if (path is not null)
        {
            problems.Add(
                $"{source.Subject} has changed in a way that the cluster's history does not show, as after a restore, "
                + $"a loss of data or a compaction. The previous settings are in {path}.");
        }
    }

    /// <summary>No file is written after this returns.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
            EndTrial();
        }
    }

    private void Write(Action write)
    {
        try
        {
            lock (_gate)
            {
                if (!_isDisposed)
                {
                    write();
                }
            }
        }
        catch (Exception e) when (LastGoodCopy.IsFailure(e))
        {
            problems.Add($"{source.Subject} cannot be copied to {copy.FilePath}: {e.Message}");
        }
    }
}
