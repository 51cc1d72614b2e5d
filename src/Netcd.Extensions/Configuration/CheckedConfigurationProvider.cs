using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Options;

namespace Netcd.Extensions.Configuration;

/// <summary>A provider that can try settings on the application's options before any other reader sees them.</summary>
internal abstract class CheckedConfigurationProvider : ConfigurationProvider
{
    [ThreadStatic]
    private static Trial? _trial;

    private volatile IReadOnlyList<Action> _binders = [];

    /// <summary>Each of these creates one set of options from the configuration, and throws if it is invalid.</summary>
    protected IReadOnlyList<Action> Binders
    {
        get => _binders;
        set => _binders = value;
    }

    /// <inheritdoc/>
    public override bool TryGet(string key, out string? value) =>
        _trial is { } trial && trial.Owner == this ? trial.TryGet(key, out value) : base.TryGet(key, out value);

    /// <inheritdoc/>
    public override IEnumerable<string> GetChildKeys(IEnumerable<string> earlierKeys, string? parentPath) =>
        _trial is { } trial && trial.Owner == this
            ? trial.GetChildKeys(earlierKeys, parentPath)
            : base.GetChildKeys(earlierKeys, parentPath);

    /// <summary>Returns why the options would be invalid with these settings, or null.</summary>
    /// <param name="settings">The settings to try.</param>
    /// <param name="earlierKeys">The keys of earlier settings, whose deletion can be the cause.</param>
    protected string? FindError(IDictionary<string, string?> settings, IEnumerable<string> earlierKeys)
    {
        foreach (Action bind in Binders)
        {
            (Trial? outer, Trial trial) = (_trial, new Trial(this, settings));
            _trial = trial;
            try
            {
                bind();
            }
            catch (Exception e)
            {
                // Options that have nothing to do with this source may be invalid just because they are not in use.
                if (IsAboutValues(e) && settings.Keys.Concat(earlierKeys).Any(trial.HasRead))
                {
                    return e.Message;
                }
            }
            finally
            {
                _trial = outer;
            }
        }

        return null;
    }

    /// <summary>Other errors may only mean that the options cannot be created outside of a request.</summary>
    private static bool IsAboutValues(Exception e) => e is OptionsValidationException or FormatException
        or OverflowException or InvalidOperationException { InnerException: not null };

    /// <summary>Stands in for a provider on one thread, and records which keys and sections are read.</summary>
    private sealed class Trial : ConfigurationProvider
    {
        private readonly HashSet<string> _read = new(StringComparer.OrdinalIgnoreCase);

        public Trial(ConfigurationProvider owner, IDictionary<string, string?> settings) =>
            (Owner, Data) = (owner, settings);

        public ConfigurationProvider Owner { get; }

        public override bool TryGet(string key, out string? value)
        {
            _read.Add(key);
            return base.TryGet(key, out value);
        }

        public bool HasRead(string? key) =>
            key is not null && (_read.Contains(key) || HasRead(ConfigurationPath.GetParentPath(key)));
    }
}
