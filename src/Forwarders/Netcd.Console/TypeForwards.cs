using System.Runtime.CompilerServices;

[assembly: TypeForwardedTo(typeof(Netcd.WebConsole.Cluster.ClientLoad))]
[assembly: TypeForwardedTo(typeof(Netcd.WebConsole.Cluster.ClientSource))]
[assembly: TypeForwardedTo(typeof(Netcd.WebConsole.Cluster.IClusterSource))]
[assembly: TypeForwardedTo(typeof(Netcd.WebConsole.Cluster.IMemberInsight))]
[assembly: TypeForwardedTo(typeof(Netcd.WebConsole.Cluster.MemberFigures))]
[assembly: TypeForwardedTo(typeof(Netcd.WebConsole.Cluster.MetricsPage))]
[assembly: TypeForwardedTo(typeof(Netcd.WebConsole.Cluster.SlowCall))]
[assembly: TypeForwardedTo(typeof(Netcd.WebConsole.ConsoleSite))]
[assembly: TypeForwardedTo(typeof(Netcd.WebConsole.Http.ConsoleException))]
[assembly: TypeForwardedTo(typeof(Netcd.WebConsole.Http.ConsoleExchange))]
[assembly: TypeForwardedTo(typeof(Netcd.WebConsole.Local.LocalServer))]
[assembly: TypeForwardedTo(typeof(Netcd.WebConsole.Sessions.ConsoleSettings))]
