using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Primitives;

namespace Netcd.Extensions.Configuration;

/// <summary>Asks the application whether it accepts the new settings of a source. Thread-safe.</summary>
internal sealed class SettingsValidator(Action<IConfiguration> validate, ConfigurationPreview preview) : IDisposable
{
    private IDisposable? _waiting;

    /// <summary>Returns the exception with which the application rejects the settings, or null.</summary>
    /// <param name="settings">The settings.</param>
    /// <param name="retry">Called once if they are rejected and another source changes, which may remedy that.</param>
    public Exception? FindError(IDictionary<string, string?> settings, Action retry)
    {
        Interlocked.Exchange(ref _waiting, null)?.Dispose();
        IChangeToken others = preview.GetReloadToken();
        Exception? error = Run(preview.With(settings)) ?? FindErrorAtStart(settings);
        if (error is not null)
        {
            Interlocked.Exchange(ref _waiting, others.RegisterChangeCallback(_ => retry(), null))?.Dispose();
        }

        return error;
    }

    /// <summary>Returns the exception with which a starting host rejects the settings, or null.</summary>
    public Exception? FindErrorAtStart(IDictionary<string, string?> settings) => Run(preview.AtStartWith(settings));

    /// <inheritdoc cref="ConfigurationPreview.Reload"/>
    public void ReloadOthers()
    {
        // The caller reads its own settings again, so a retry would be redundant.
        Interlocked.Exchange(ref _waiting, null)?.Dispose();
        preview.Reload();
    }

    public void Dispose()
    {
        Interlocked.Exchange(ref _waiting, null)?.Dispose();
        preview.Dispose();
    }

    private Exception? Run(ConfigurationRoot proposed)
    {
        using (proposed)
        {
            try
            {
                validate(proposed);
                return null;
            }
            catch (Exception e)
            {
                return e;
            }
        }
    }
}
