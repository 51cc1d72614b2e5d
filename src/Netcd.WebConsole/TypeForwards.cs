using System.Runtime.CompilerServices;

// These types were released in this assembly, and are now in Netcd.Diagnosis.
[assembly: TypeForwardedTo(typeof(Netcd.WebConsole.Cluster.ClientSource))]
[assembly: TypeForwardedTo(typeof(Netcd.WebConsole.Cluster.IClusterSource))]
[assembly: TypeForwardedTo(typeof(Netcd.WebConsole.Cluster.MemberFigures))]
[assembly: TypeForwardedTo(typeof(Netcd.WebConsole.Cluster.MetricsPage))]
