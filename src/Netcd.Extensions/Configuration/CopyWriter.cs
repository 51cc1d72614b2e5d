namespace Netcd.Extensions.Configuration;

/// <summary>Writes the last good copy of a source, and reports failures as problems. Thread-safe.</summary>
/// <param name="copy">The file.</param>
/// <param name="source">The source.</param>
/// <param name="problems">Receives the reasons for which the copy is not written.</param>
internal sealed class CopyWriter(LastGoodCopy copy, EtcdConfigurationSource source, ProblemReports problems)
    : IDisposable
{
    private readonly Lock _gate = new();
    private SettingsSnapshot? _current;
    private bool _isDisposed;

    /// <summary>Records the settings in use. Earlier ones are no longer saved.</summary>
    public void OnApplied(SettingsSnapshot settings)
    {
        lock (_gate)
        {
            _current = settings;
        }
    }

    /// <summary>Writes the settings to the copy, if they are still in use.</summary>
    public void Save(SettingsSnapshot settings) => Write(() =>
    {
        if (ReferenceEquals(settings, _current))
        {
            copy.Write(settings);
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
