using Netcd.Core.Api;

namespace Netcd.Server.Grpc.Coordination;

/// <summary>What locks and elections are made of.</summary>
/// <param name="Kv">Keys.</param>
/// <param name="Leases">Leases.</param>
/// <param name="Watches">Watches.</param>
/// <param name="Callers">Finds the credentials of calls.</param>
/// <param name="Responses">Headers.</param>
/// <param name="Scheduling">Connects calls to the member's queues.</param>
internal sealed record CoordinationApis(
    KvApi Kv, LeaseApi Leases, WatchApi Watches, CallerAuthenticator Callers, ResponseWriter Responses,
    CallScheduling Scheduling);
