using Netcd.TestSupport;

namespace Netcd.Interop.Tests.Tools;

public sealed class HangupTests
{
    [ExtendedFact]
    public async Task A_killed_export_leaves_no_database_behind()
    {
        using var folder = new TempFolder();
        await using EtcdProcess server = await EtcdProcess.StartAsync(
            NetcdServer.Path,
            new EtcdOptions { Arguments = [$"--backup-to={folder["backup"]}", "--backup-interval=1s"] });

        // The value is larger than the pipe, so the export is still running when its first line has arrived.
        CommandResult result = ShellScript.Run(
            """
            cd "$DIR" && mkdir tmp && mkfifo pipe
            head -c 1000000 /dev/zero | $CTL put large >/dev/null
            until $CTL export --from backup --rev 2 >/dev/null; do sleep 0.2; done
            TMPDIR="$DIR/tmp" $CTL export --from backup >pipe &
            exec 3<pipe; read -r -u 3
            find /proc/$!/fd -lname "$DIR/tmp/*" | wc -l
            kill -KILL $!; wait $!; echo $?
            find tmp -type f | wc -l
            """,
            folder,
            server.Endpoint);

        Assert.Equal("1\n137\n0\n", result.StdoutText);
    }
}
