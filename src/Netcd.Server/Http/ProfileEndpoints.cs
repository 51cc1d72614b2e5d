using System.Globalization;
using System.Text;
using Netcd.Rpc.Http;

namespace Netcd.Server.Http;

/// <summary>
/// /debug/pprof/ with <c>--enable-pprof</c>: what the process can measure of itself, as text, and what measures the rest from outside.
/// A process compiled to machine code cannot walk its own stacks as Go's can, so tools that read Go's format read nothing here.
/// </summary>
/// <param name="clock">Measures the windows.</param>
internal sealed class ProfileEndpoints(TimeProvider clock) : IHttpHandler
{
    /// <summary>Where they are.</summary>
    public const string Path = "/debug/pprof/";

    private const int LongestWindow = 600;
    private const int UsualProfile = 30;

    private static readonly Dictionary<string, string> Advice = new(StringComparer.Ordinal)
    {
        ["profile"] =
            "For a CPU profile, run: perf record -g -p {0} -- sleep 30; perf script | pprof -flame - (or perf report).",
        ["heap"] = "To inspect heap objects, run the .NET build of the server under dotnet-gcdump.",
        ["allocs"] = "To find allocation sites, run the .NET build of the server under dotnet-trace.",
        ["goroutine"] = "For stack traces, run: gdb -p {0} -batch -ex 'thread apply all bt'.",
        ["threadcreate"] = "For stack traces, run: gdb -p {0} -batch -ex 'thread apply all bt'.",
        ["block"] = "To see where threads block, run: perf trace -s -p {0}.",
        ["mutex"] = "To see lock contention, run: perf trace -e futex -s -p {0}.",
        ["trace"] = "To trace requests, use --enable-distributed-tracing.",
        ["symbol"] = "Symbols are in the .dbg file next to the executable, where perf and gdb find them.",
    };

    /// <inheritdoc/>
    public async ValueTask HandleAsync(HttpExchange exchange)
    {
        string name = exchange.Path[Path.Length..];
        if (name.Length == 0 || name == "cmdline")
        {
            string[] words = PublicCommandLine.Of(Environment.GetCommandLineArgs());
            await exchange.WriteAsync(200, PlainResponses.Text, name.Length == 0 ? Index() : string.Join('\0', words));
            return;
        }

        if (!Advice.TryGetValue(name, out string? advice))
        {
            await PlainResponses.Error(exchange, 404, "Unknown profile");
            return;
        }

        string figures = name switch
        {
            "heap" or "allocs" => ProfileText.Memory(),
            "goroutine" or "threadcreate" => ProfileText.Threads(),
            "symbol" => "num_symbols: 0\n",
            _ => await ProfileWindow.WatchAsync(Window(exchange, name), clock, exchange.Aborted),
        };
        await exchange.WriteAsync(200, PlainResponses.Text, $"{figures}\n{string.Format(CultureInfo.InvariantCulture, advice, Environment.ProcessId)}\n");
    }

    /// <summary>As long as <c>seconds</c> says; what is no number of seconds counts as none, as in Go.</summary>
    private static TimeSpan Window(HttpExchange exchange, string name)
    {
        string given = RequestForm.OfQuery(exchange.QueryString.TrimStart('?').AsMemory()).First("seconds");
        bool isGiven = double.TryParse(given, NumberStyles.Float, CultureInfo.InvariantCulture, out double seconds) && seconds > 0;
        return TimeSpan.FromSeconds(isGiven ? Math.Min(seconds, LongestWindow) : name == "profile" ? UsualProfile : 1);
    }

    private static string Index()
    {
        var text = new StringBuilder(
            "Each page shows runtime statistics as text and names an external tool for detailed profiling:\n\n");
        foreach (string name in Advice.Keys.Order(StringComparer.Ordinal))
        {
            text.Append(Path).Append(name).Append('\n');
        }

        return text.Append(Path).Append("cmdline\n").ToString();
    }
}
