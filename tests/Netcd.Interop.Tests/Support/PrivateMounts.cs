using Netcd.Interop.Tests.Tools;
using Netcd.TestSupport;

namespace Netcd.Interop.Tests.Support;

/// <summary>Runs a bash script in an empty directory, with its own mounts. It needs root.</summary>
internal static class PrivateMounts
{
    private const string Prelude = """
        set -e
        exec 2>&1
        trap 'kill -9 $(jobs -p) 2>/dev/null || true' EXIT
        member=(--listen-client-urls=$ETCDCTL_ENDPOINTS --advertise-client-urls=$ETCDCTL_ENDPOINTS
          --listen-peer-urls=unix://localhost:2 --data-dir=data)
        start() {
          : >log
          "$ETCD" "${member[@]}" "$@" 2>log >/dev/null &
          pid=$!
          until grep -q 'ready to serve client requests' log; do
            kill -0 $pid 2>/dev/null || { tail -n 1 log; return 1; }
            sleep 0.05
          done
        }
        stop() { kill $pid; wait $pid || true; }
        check() { "$ETCD" check "${member[@]}" "$@"; }
        ctl() { "$CTL" --command-timeout=30s "$@"; }
        """;

    /// <summary>
    /// Returns the output of a script that must succeed. It can call <c>start</c>, <c>stop</c>, <c>check</c> and
    /// <c>ctl</c>. If the member exits during <c>start</c>, that prints its last log line and fails.
    /// </summary>
    public static string Run(string script, string endpoint = "unix://localhost:1")
    {
        using var folder = new TempFolder();
        File.WriteAllText(folder["script"], $"ETCD='{NetcdServer.Path}'\n{Prelude}\n{script}\n");
        CommandResult result = ShellScript.Run("cd $DIR && unshare --mount bash script", folder, endpoint);
        Assert.True(result.ExitCode == 0, result.StdoutText + result.StderrText);
        return result.StdoutText;
    }
}
