using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Output;
using Netcd.CommandLine.Startup;
using Netcd.Etcdctl;
using Netcd.Etcdctl.Session;
using Netcd.Rpc.Certificates;

InheritedState.Normalize();
HomeDirectory.EnsureDefined();
var error = new StandardStream(2);
var context = new CtlContext
{
    In = InheritedState.HasStream(0) ? Console.OpenStandardInput() : Stream.Null,
    InIsTerminal = !Console.IsInputRedirected,
    Out = new TextOutput(new StandardStream(1), !Console.IsOutputRedirected),
    Error = new TextOutput(error, !Console.IsErrorRedirected),
    IsWatched = error.IsWatched,
    Environment = ProcessEnvironment.Read(),
    Interrupts = new ProcessInterrupts(),
    HideSystemRoots = SystemRoots.Hide,
};
Environment.Exit(await CtlMain.RunAsync(context, ArgumentBytes.Recover(args)));
