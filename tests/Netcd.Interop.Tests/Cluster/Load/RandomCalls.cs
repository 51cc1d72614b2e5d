using Google.Protobuf;
using Netcd.Protocol.Auth;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;
using Netcd.Rpc.Client;

namespace Netcd.Interop.Tests.Cluster.Load;

/// <summary>
/// One call after the other from a seed, through members and as users of all kinds: nested transactions, leases, compactions, alarms and changes
/// of users. Most of them may fail; what matters is that they have the same effect everywhere.
/// </summary>
internal sealed class RandomCalls(ProcessCluster cluster, ClusterMember subject, int seed)
{
    private const int Keys = 12;
    private static readonly string[] Users = ["root", "alice", "bob"];

    private readonly Random _random = new(seed);
    private readonly Dictionary<(ClusterMember, string), string> _tokens = [];
    private long _revision;

    /// <summary>The member that receives all calls, or null if each goes to a random one.</summary>
    public ClusterMember? Through { get; init; }

    /// <summary>The number of calls that were denied, and of those that an alarm refused.</summary>
    public (int Denied, int InAlarm) Refusals { get; private set; }

    /// <summary>The etcd version of <see cref="Through"/>, whose known faults the calls avoid.</summary>
    private Version Upstream => Version.TryParse(Through?.Kind.Name, out Version? version) ? version : new(3, 5, 30);

    /// <summary>Makes root, alice, who may use half of the keys, and bob, who may write one.</summary>
    public async Task AddUsersAsync()
    {
        foreach (string role in (string[])["root", "half", "one"])
        {
            await DoAsync("Auth/RoleAdd", new AuthRoleAddRequest { Name = role });
        }

        await GrantAsync("half", Permission.Types.Type.Readwrite, "k00", "k06");
        await GrantAsync("one", Permission.Types.Type.Write, "k07", "");
        foreach ((string user, string role) in Users.Zip((string[])["root", "half", "one"]))
        {
            await DoAsync("Auth/UserAdd", new AuthUserAddRequest { Name = user, Password = user });
            await DoAsync("Auth/UserGrantRole", new AuthUserGrantRoleRequest { User = user, Role = role });
        }
    }

    /// <summary>Turns authentication on, makes the calls, ends all alarms and turns it off again.</summary>
    public async Task RunAsync(int count)
    {
        await DoAsync("Auth/AuthEnable", new AuthEnableRequest());
        foreach (string user in Users)
        {
            // etcd 3.4 numbers its tokens differently than later versions, so each issuer gets its own back.
            var login = new AuthenticateRequest { Name = user, Password = user };
            foreach (ClusterMember issuer in cluster.Members.Select(IssuerFor).Distinct())
            {
                byte[] response = await SendAsync(issuer, "Auth/Authenticate", login, user);
                _tokens[(issuer, user)] = AuthenticateResponse.Parser.ParseFrom(response).Token;
            }
        }

        for (int i = 0; i < count; i++)
        {
            await CallAsync();
        }

        AlarmResponse active = AlarmResponse.Parser.ParseFrom(await DoAsync("Maintenance/Alarm", new AlarmRequest()));
        foreach (AlarmMember alarm in active.Alarms)
        {
            await DoAsync("Maintenance/Alarm", new AlarmRequest { Action = AlarmRequest.Types.AlarmAction.Deactivate, MemberID = alarm.MemberID, Alarm = alarm.Alarm });
        }

        await DoAsync("Auth/AuthDisable", new AuthDisableRequest());
        _tokens.Clear();
    }

    private async Task CallAsync()
    {
        ClusterMember through = Through ?? Pick(cluster.Members);
        string user = Pick(Users);
        (string method, IMessage request) = Next(ref through, ref user);

        // Older versions do not check every permission in a transaction.
        user = request is TxnRequest && Upstream < new Version(3, 5, 30) ? "root" : user;
        try
        {
            byte[] answer = await SendAsync(through, method, request, user);
            _revision = method.StartsWith("KV/", StringComparison.Ordinal) ? Math.Max(_revision, PutResponse.Parser.ParseFrom(answer).Header?.Revision ?? 0) : _revision;
        }
        catch (RpcException e) when (e.Status.Code != RpcStatusCode.Unavailable && e.Status.Code != RpcStatusCode.DeadlineExceeded)
        {
            Refusals = (
                Refusals.Denied + (e.Code == RpcStatusCode.PermissionDenied ? 1 : 0),
                Refusals.InAlarm + (e.Code is RpcStatusCode.ResourceExhausted or RpcStatusCode.DataLoss ? 1 : 0));
        }
    }

    private (string Method, IMessage Request) Next(ref ClusterMember through, ref string user)
    {
        switch (_random.Next(22))
        {
            case < 4:
                return ("KV/Put", Put());
            case < 6:
                return ("KV/DeleteRange", Delete());
            case < 12:
                return ("KV/Txn", Txn(depth: 0, readsToo: false));
            case < 14:
                // Before 3.7, etcd's own members disagree about such a transaction if one of them proposes it.
                through = Upstream.Minor >= 7 ? through : subject;
                return ("KV/Txn", Txn(depth: 0, readsToo: true));
            case 14:
                return ("Lease/LeaseGrant", new LeaseGrantRequest { ID = _random.Next(1, 5), TTL = 3600 });
            case 15:
                return ("Lease/LeaseRevoke", new LeaseRevokeRequest { ID = _random.Next(1, 5) });
            case 16:
                user = "root";
                return ("KV/Compact", new CompactionRequest { Revision = Math.Max(1, _revision - _random.Next(10)) });
            case 17:
                return ("Auth/RoleGrantPermission", new AuthRoleGrantPermissionRequest { Name = "one", Perm = new Permission { Key = Key(), PermType = (Permission.Types.Type)_random.Next(3) } });
            case 18:
                string role = Pick(["root", "half", "one"]);
                return _random.Next(2) == 0
                    ? ("Auth/UserGrantRole", new AuthUserGrantRoleRequest { User = Guest(), Role = role })
                    : ("Auth/UserRevokeRole", new AuthUserRevokeRoleRequest { Name = Guest(), Role = role });
            case 19:
                return _random.Next(4) > 0
                    ? ("Auth/UserAdd", new AuthUserAddRequest { Name = Guest(), Password = "guest" })
                    : ("Auth/UserDelete", new AuthUserDeleteRequest { Name = Guest() });
            default:
                user = "root";
                return ("Maintenance/Alarm", new AlarmRequest
                {
                    Action = _random.Next(3) == 0 ? AlarmRequest.Types.AlarmAction.Activate : AlarmRequest.Types.AlarmAction.Deactivate,
                    MemberID = (ulong)_random.Next(1, 3),
                    Alarm = _random.Next(5) > 0 ? AlarmType.Nospace : AlarmType.Corrupt,
                });
        }
    }

    private TxnRequest Txn(int depth, bool readsToo)
    {
        var request = new TxnRequest();
        if (_random.Next(2) == 0)
        {
            request.Compare.Add(new Compare { Key = Key(), Target = Compare.Types.CompareTarget.Version, Result = Compare.Types.CompareResult.Greater });
        }

        request.Success.Add(Operation(depth, readsToo));
        request.Success.Add(Operation(depth, readsToo));
        request.Failure.Add(Operation(depth, readsToo));
        return request;
    }

    private RequestOp Operation(int depth, bool readsToo) => _random.Next(6) switch
    {
        < 2 when depth < 3 => new() { RequestTxn = Txn(depth + 1, readsToo: true) },
        2 when readsToo => new() { RequestRange = new RangeRequest { Key = Key(), Revision = _random.Next(3) == 0 ? Math.Max(0, _revision - _random.Next(-2, 20)) : 0 } },
        3 => new() { RequestDeleteRange = Delete() },
        _ => new() { RequestPut = Put() },
    };

    private PutRequest Put() => new()
    {
        Key = Key(),
        Value = ByteString.CopyFromUtf8($"{_random.Next()}"),
        Lease = _random.Next(3) == 0 ? _random.Next(1, 5) : 0,
        PrevKv = _random.Next(4) == 0,
    };

    private DeleteRangeRequest Delete() => new() { Key = Key(), RangeEnd = _random.Next(3) == 0 ? Key() : ByteString.Empty };

    private ClusterMember IssuerFor(ClusterMember member) => member == Through ? member : subject;

    private string Guest() => $"guest{_random.Next(3)}";

    private ByteString Key() => ByteString.CopyFromUtf8($"k{_random.Next(Keys):D2}");

    private T Pick<T>(IReadOnlyList<T> from) => from[_random.Next(from.Count)];

    private Task GrantAsync(string role, Permission.Types.Type type, string key, string end) => DoAsync("Auth/RoleGrantPermission", new AuthRoleGrantPermissionRequest
    {
        Name = role,
        Perm = new Permission { PermType = type, Key = ByteString.CopyFromUtf8(key), RangeEnd = ByteString.CopyFromUtf8(end) },
    });

    private Task<byte[]> DoAsync(string method, IMessage request) => SendAsync(subject, method, request, "root");

    private async Task<byte[]> SendAsync(ClusterMember through, string method, IMessage request, string user) =>
        await through.Channel.UnaryAsync($"/etcdserverpb.{method}", request.ToByteArray(), new RpcCallOptions
        {
            Timeout = TimeSpan.FromSeconds(20),
            Metadata = _tokens.TryGetValue((IssuerFor(through), user), out string? token) ? [new("token", token)] : null,
        });
}
