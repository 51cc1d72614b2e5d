using Netcd.Diagnosis.Checks;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;
using Netcd.WebConsole.Answers;

namespace Netcd.WebConsole.Sessions;

/// <summary>Describes a viewer's user and permissions.</summary>
internal static class SessionApi
{
    /// <summary>Returns the description. This also works while the cluster is down.</summary>
    public static async Task<SessionAnswer> DescribeAsync(Viewer viewer, ConsoleSettings settings, CancellationToken cancellation)
    {
        KeyAccess access = await viewer.Access.ReadAgainAsync(cancellation);
        var server = new ServerAnswer(settings.Version, settings.Netcd, settings.ClusterId);
        if (server.Version.Length == 0 && !access.NeedsLogin)
        {
            try
            {
                StatusResponse status = await viewer.Client.Maintenance.StatusAsync(cancellation);
                server = new ServerAnswer(status.Version, null, status.Header.ClusterId.ToString("x"));
            }
            catch (RpcException)
            {
                // The overview reports that no member responds.
            }
        }

        string? user = access.IsAuthEnabled ? viewer.User : null;
        bool canWrite = access.CanWrite && !settings.IsReadOnly;
        return new SessionAnswer(access.IsAuthEnabled, user, access.NeedsLogin, settings.IsReadOnly, canWrite, server)
        {
            Writable = [.. access.Writable.Select(static r => new RangeAnswer([.. r.Start], r.End?.ToByteArray()))],
        };
    }
}
