using Netcd.Core.Replication.Peers;

namespace Netcd.Server.Startup.Parts;

/// <summary>Reaches members in the same process without a network.</summary>
internal interface IInProcessPeers : IPeerTransport, IPeerCalls;
