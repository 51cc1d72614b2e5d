using Netcd.CommandLine.Commands;
using Netcd.Etcd.Check;
using Netcd.Etcd.Configuration;
using Netcd.Etcd.Dump;
using Netcd.Etcd.Flags;
using Netcd.Etcd.Heap;
using Netcd.Etcd.Init;
using Netcd.Etcd.Proxies;
using Netcd.Etcd.Terminal;
using Netcd.Etcd.Tracing;
using Netcd.Server.Logging;
using Netcd.Server.Metrics;
using Netcd.Server.Preflight;
using Netcd.Server.Startup;
using Netcd.Server.Startup.Process;
using Netcd.Server.World;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;

namespace Netcd.Etcd;

/// <summary>The <c>etcd</c> program: runs a subcommand, or loads the configuration and runs a server.</summary>
/// <param name="streams">Standard output and error.</param>
/// <param name="environment">Environment variables.</param>
/// <param name="clock">Time.</param>
/// <param name="factory">Creates the member.</param>
/// <param name="signals">Delivers SIGINT and SIGTERM.</param>
internal sealed class EtcdCommand(
    StandardStreams streams, IReadOnlyDictionary<string, string> environment, TimeProvider clock, IMemberFactory factory, ISignalSource signals)
{
    /// <summary>Runs a command line.</summary>
    /// <param name="program">Path of the program.</param>
    /// <param name="arguments">The arguments that follow the program's path.</param>
    /// <returns>The exit code.</returns>
    public Task<int> RunAsync(string program, IReadOnlyList<string> arguments)
    {
        // A path with replaced bytes would name another directory, where the server would bootstrap an empty cluster.
        if (!arguments.All(ArgumentBytes.IsText))
        {
            streams.WriteError("Error: an argument is not valid UTF-8. If it is a path, rename it or use a link.\n");
            return Task.FromResult(1);
        }

        if (ProxyCommand.Takes(arguments))
        {
            return new ProxyCommand(streams, environment, clock, signals).RunAsync(program, arguments);
        }

        if (arguments is [ListenerCommand.Name] && OperatingSystem.IsLinux())
        {
            return Task.FromResult(streams.Print(ListenerCommand.Describe("/proc", environment)));
        }

        if (arguments is [RootPassword.Command])
        {
            bool isRead = RootPassword.TryRead(environment, out string password, out string error);
            streams.WriteError(error);
            return Task.FromResult(isRead ? streams.Print(password) : 1);
        }

        if (arguments is [CheckCommand.Name, ..])
        {
            return Task.FromResult(new CheckCommand(streams, environment, clock).Run(program, [.. arguments.Skip(1)]));
        }

        if (InitCommand.Takes(arguments))
        {
            return Task.FromResult(new InitCommand(streams).Run(arguments));
        }

        LoadedConfiguration? loaded = new ConfigurationLoader(streams, environment, clock).Load(program, arguments, out int exitCode);
        return loaded is null ? Task.FromResult(exitCode) : ServeAsync(loaded, Reload);

        LoadedConfiguration? Reload(StandardStreams quiet, CheckReport report) =>
            new ConfigurationLoader(quiet, environment, clock, report).Load(program, arguments, out _);
    }

    private async Task<int> ServeAsync(
        LoadedConfiguration loaded, Func<StandardStreams, CheckReport, LoadedConfiguration?> reload)
    {
        AppDomain.CurrentDomain.UnhandledException += (_, e) => loaded.Log.Fatal(
            "unhandled exception",
            [
                ("error", (e.ExceptionObject as Exception)?.Message),
                .. ProcessHeap.LimitBehind(e.ExceptionObject as Exception),
                ("stacktrace", e.ExceptionObject.ToString()),
            ]);
        BackgroundTasks.ObserveDiscarded(loaded.Log);
        using IDisposable dump = QuitDump.Listen(loaded.Log);
        GoVariables.Report(environment, loaded.Log);

        // The JSON gateway's window would grow while a client's socket accepts data, and then fill once it does not.
        AppContext.SetSwitch("System.Net.SocketsHttpHandler.Http2FlowControl.DisableDynamicWindowSizing", true);
        string? socket = environment.GetValueOrDefault("NOTIFY_SOCKET");
        IMemberFactory members = loaded.IsWatched ? new GreetingFactory(factory, streams) : factory;
        using var heap = new HeapOwner(clock, loaded.Log);
        using IDisposable? traces =
            loaded.Options.Monitoring.EnableTracing ? TraceExporter.Start(loaded.Options.Monitoring, loaded.Log) : null;
        var metrics = new MetricRegistry();
        using var ended = new CancellationTokenSource();
        if (loaded is { IgnoredWithFile: { } ignored, File: { } file })
        {
            var configuration = new ConfigurationMetrics(metrics);
            configuration.UseFile(ignored);
            _ = new ConfigFileMonitor(file, reload, loaded.Given, configuration, loaded.Log)
                .RunAsync(clock, ended.Token).Observe(loaded.Log, "configuration file check");
        }

        var process = new ServerProcess(loaded.Options, loaded.Log, metrics, members, signals, socket);
        int status = await process.RunAsync();
        await ended.CancelAsync();
        return status;
    }
}
