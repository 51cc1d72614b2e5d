using Netcd.Protocol.Errors;
using Netcd.Storage;

namespace Netcd.Core.State.Watch;

/// <content>Ends a stream whose events are on a damaged database page.</content>
internal sealed partial class WatchStream
{
    /// <summary>The error for the client if the member has closed the stream, and otherwise none.</summary>
    public EtcdError Error { get; private set; }

    /// <summary>Closes the stream. Clients resume at another member after "server stopped".</summary>
    internal void CloseForDamage()
    {
        Error = _options.CancelsOnDamage() ? EtcdError.Corrupt : EtcdError.Stopped;
        Dispose();
    }

    private bool TryDequeueIntact(out WatchMessage message)
    {
        try
        {
            return TryDequeue(out message);
        }
        catch (InvalidDatabaseException)
        {
            // A previous value is damaged, which the database has already reported.
            CloseForDamage();
            message = default;
            return false;
        }
    }
}
