using System.Collections;
using System.Globalization;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Output;
using Netcd.CommandLine.Startup;
using Netcd.Etcd;
using Netcd.Etcd.Heap;
using Netcd.Rpc.Certificates;
using Netcd.Rpc.Connections;
using Netcd.Server.Logging;
using Netcd.Server.Startup.Process;
using Netcd.Server.World;

InheritedState.Normalize();
ProcessSignals.StopIgnoringInterrupts();
HomeDirectory.EnsureDefined();

// Buffers and pools take their sizes from the heap limit, so it must be right before they are created.
ProcessHeap.Limit = HeapLimit.OfProcess.Refresh();

Processors.Count = Math.Min(Processors.Count, InheritedState.MaxProcessors);

// The mount that hides the memory limit from the runtime (see HeapLimit) also hides a CPU quota.
if (Environment.GetEnvironmentVariable("DOTNET_PROCESSOR_COUNT") is null or "")
{
    Processors.Count = Math.Min(Processors.Count, CgroupLimit.ReadProcessors() ?? int.MaxValue);
}

ServingThreads.OfProcess.FitInto(CgroupLimit.ReadTasks() ?? long.MaxValue);

// Handle a request on the thread that polled its socket, which saves a thread switch per request. Only half of the
// processors get such a thread, because all of its connections stall whenever it waits for a processor. The runtime
// reads these variables once, before the first socket is created.
const string InlineSockets = "DOTNET_SYSTEM_NET_SOCKETS_INLINE_COMPLETIONS";
const string SocketThreads = "DOTNET_SYSTEM_NET_SOCKETS_THREAD_COUNT";
if (Environment.GetEnvironmentVariable(InlineSockets) is null or "1"
    && Environment.GetEnvironmentVariable(SocketThreads) is null)
{
    Environment.SetEnvironmentVariable(InlineSockets, "1");
    Environment.SetEnvironmentVariable(SocketThreads, Math.Max(1, Processors.Count / 2).ToString(CultureInfo.InvariantCulture));
}

// The runtime reads this variable when a pool is first used.
const string PooledArrays = "DOTNET_SYSTEM_BUFFERS_SHAREDARRAYPOOL_MAXARRAYSPERPARTITION";
if (Environment.GetEnvironmentVariable(PooledArrays) is null)
{
    long arrays = SharedPoolSize.For(ProcessHeap.Limit, Environment.ProcessorCount);
    Environment.SetEnvironmentVariable(PooledArrays, arrays.ToString(CultureInfo.InvariantCulture));
}

var environment = new Dictionary<string, string>(StringComparer.Ordinal);
foreach (DictionaryEntry variable in Environment.GetEnvironmentVariables())
{
    environment[(string)variable.Key] = (string?)variable.Value ?? "";
}

#if FAILPOINTS
Netcd.Etcd.Failpoints.FailpointServer.Start(environment);
#endif

// The streams of System.Console would send control sequences to a terminal.
var error = new StandardStream(2);
var streams = new StandardStreams(new StandardStream(1), error) { IsWatched = error.IsWatched };
var command = new EtcdCommand(streams, environment, TimeProvider.System, new MemberFactory(), new ProcessSignals());
Environment.Exit(await command.RunAsync(Environment.ProcessPath ?? "etcd", ArgumentBytes.Recover(args)));
