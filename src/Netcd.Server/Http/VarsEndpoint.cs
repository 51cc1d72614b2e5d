using System.Globalization;
using Netcd.Primitives.GoText;
using Netcd.Rpc.Http;
using Netcd.Server.Metrics;

namespace Netcd.Server.Http;

/// <summary>/debug/vars: the command line, the file limit, memory and the raft state.</summary>
/// <param name="raftStatus">The raft state as JSON.</param>
internal sealed class VarsEndpoint(Func<string> raftStatus) : IHttpHandler
{
    /// <inheritdoc/>
    public ValueTask HandleAsync(HttpExchange exchange) =>
        exchange.Method == "GET" ? exchange.WriteAsync(200, "application/json; charset=utf-8", Text()) : PlainResponses.MethodNotAllowed(exchange);

    private string Text()
    {
        string[] words = PublicCommandLine.Of(Environment.GetCommandLineArgs());
        string commandLine = string.Join(',', words.Select(argument => GoJson.Quote(argument)));
        return string.Create(CultureInfo.InvariantCulture, $"{{\n\"cmdline\": [{commandLine}],\n\"file_descriptor_limit\": {ProcFiles.FileLimit():F0},\n\"memstats\": {Memory()},\n\"raft.status\": {raftStatus()}\n}}\n");
    }

    /// <summary>Those fields of Go's <c>runtime.MemStats</c> that .NET has a figure for.</summary>
    private static string Memory()
    {
        GCMemoryInfo memory = GC.GetGCMemoryInfo();
        (string Name, long Value)[] fields =
        [
            ("Alloc", GC.GetTotalMemory(false)),
            ("TotalAlloc", GC.GetTotalAllocatedBytes()),
            ("Sys", Environment.WorkingSet),
            ("HeapAlloc", GC.GetTotalMemory(false)),
            ("HeapSys", memory.TotalCommittedBytes),
            ("HeapInuse", memory.HeapSizeBytes),
            ("PauseTotalNs", (long)GC.GetTotalPauseDuration().TotalNanoseconds),
            ("NumGC", GC.CollectionCount(0)),
        ];
        return "{" + string.Join(',', fields.Select(static field => string.Create(CultureInfo.InvariantCulture, $"\"{field.Name}\":{field.Value}"))) + "}";
    }
}
