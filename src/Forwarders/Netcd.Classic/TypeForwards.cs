using System.Runtime.CompilerServices;

[assembly: TypeForwardedTo(typeof(Netcd.Classic.Statistics.PeerStatistics))]
[assembly: TypeForwardedTo(typeof(Netcd.Classic.V2Proxy.HostedProxy))]
