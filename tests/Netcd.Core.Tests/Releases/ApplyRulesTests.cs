using Google.Protobuf;
using Netcd.Core.Membership;
using Netcd.Core.Replication.Peers;
using Netcd.Core.State.Auth;
using Netcd.Core.State.Backend;
using Netcd.Core.Tests.Clusters;
using Netcd.Protocol.Auth;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using static Netcd.Protocol.Codec.InternalRequestKind;

namespace Netcd.Core.Tests.Releases;

/// <summary>Entries follow the rules of the cluster version, unless netcd 0.4 has applied them.</summary>
public sealed class ApplyRulesTests
{
    [Theory]
    [InlineData("3.5", "future denied nested stacked root")]
    [InlineData("3.6", "future denied")]
    [InlineData("3.7", "")]
    public void Cluster_version_decides_which_requests_of_another_member_take_effect(string version, string expected)
    {
        TestCluster cluster = new TestCluster(1, 2, o => o with { Release = EtcdRelease.Parse(version) }).Settle();
        cluster.ProposeUnchecked(Txn, new TxnRequest { Success = { Read(revision: 99), Write("future") } });
        AuthCaller app = EnableAuth(cluster);
        cluster.ProposeUnchecked(Txn, new TxnRequest { Success = { Read(revision: 0), Write("denied") } }, app);
        SetAlarm(cluster, AlarmType.Nospace, isActive: true);
        PutNested(cluster, "nested", app);
        SetAlarm(cluster, AlarmType.Corrupt, isActive: true);
        cluster.ProposeUnchecked(AuthUserGrantRole, new AuthUserGrantRoleRequest { User = "app", Role = "root" }, app);
        SetAlarm(cluster, AlarmType.Corrupt, isActive: false);
        app = new AuthCaller("app", cluster.Members[0].Member!.Auth.View.Revision);
        cluster.ProposeUnchecked(Put, Write("stacked").RequestPut, app);

        TestMember other = cluster.Members[1];
        string[] keys = ["future", "denied", "nested", "stacked"];
        string[] written = [.. keys.Where(key => cluster.Do(() => other.GetAsync(key)) is not null)];
        IEnumerable<string> roles = other.Member!.Auth.View.Find("app")!.Stored.Roles.Except(["app"]);
        Assert.Equal(expected, string.Join(' ', written.Concat(roles)));
    }

    [Fact]
    public void Wal_of_netcd_0_4_keeps_its_results_also_for_a_member_that_joins_later()
    {
        TestCluster cluster = StartInAlarm(1);
        TestMember first = cluster.Members[0];
        cluster.Restart(first, first.Options with { BackendBatchInterval = TimeSpan.FromHours(1) });
        PutNested(cluster, "old");
        first.Kill();
        first.MarkAsLegacy();

        cluster.Restart(first);
        Assert.NotNull(first.Local("old"));
        cluster.RunFor(TimeSpan.FromSeconds(2));
        Assert.Equal(EtcdError.NoSpace, PutNested(cluster, "new"));

        Assert.Equal(EtcdError.None, MemberChanges.Add(cluster, 0, "http://n1:2380", isLearner: true));
        cluster.Restart(cluster.Add("n1", static o => o with
        {
            Release = null,
            IsNewCluster = false,
            InitialCluster = o.InitialCluster + ",n1=http://n1:2380",
        }));
        cluster.Agree();
    }

    [Fact]
    public void Rules_of_netcd_0_4_hold_until_every_member_is_known_to_run_another_program()
    {
        TestCluster cluster = StartInAlarm(3);
        (TestMember first, TestMember second) = (cluster.Members[0], cluster.Members[1]);
        cluster.RestartAsLegacy();
        Assert.Equal(EtcdError.None, PutNested(cluster, "old"));

        first.Crash();
        cluster.Restart(first);
        Connect(cluster.Members[2], PeerProgram.Etcd);
        Assert.Equal(EtcdError.None, PutNested(cluster, "unknown"));

        Connect(second, PeerProgram.Netcd);
        Assert.Equal(EtcdError.NoSpace, PutNested(cluster, "after"));
        cluster.Agree();
        Assert.DoesNotContain(cluster.Members, static member => LegacyRulesRecord.Exists(member.Member!.Backend));

        void Connect(TestMember member, PeerProgram program)
        {
            cluster.Schedule.Add(TimeSpan.Zero, () => first.Member!.Releases.LearnProgram(member.Id, program));
            cluster.RunFor(TimeSpan.FromSeconds(2));
        }
    }

    private static TestCluster StartInAlarm(int size)
    {
        TestCluster cluster = new TestCluster(2, size, static o => o with { Release = EtcdRelease.V37 }).Settle();
        SetAlarm(cluster, AlarmType.Nospace, isActive: true);
        return cluster;
    }

    private static RequestOp Write(string key) => new() { RequestPut = new() { Key = ByteString.CopyFromUtf8(key) } };

    private static RequestOp Read(long revision) =>
        new() { RequestRange = new() { Key = ByteString.CopyFromUtf8("secret"), Revision = revision } };

    private static EtcdError PutNested(TestCluster cluster, string key, AuthCaller caller = default)
    {
        var nested = new RequestOp { RequestTxn = new TxnRequest { Success = { Write(key) } } };
        return cluster.ProposeUnchecked(Txn, new TxnRequest { Success = { nested } }, caller);
    }

    private static void SetAlarm(TestCluster cluster, AlarmType alarm, bool isActive) =>
        cluster.ProposeUnchecked(Alarm, new AlarmRequest
        {
            MemberID = 7,
            Alarm = alarm,
            Action = isActive ? AlarmRequest.Types.AlarmAction.Activate : AlarmRequest.Types.AlarmAction.Deactivate,
        });

    /// <summary>Returns a user who may write every key and read none.</summary>
    private static AuthCaller EnableAuth(TestCluster cluster)
    {
        foreach (string name in (string[])["root", "app"])
        {
            Do(AuthUserAdd, new AuthUserAddRequest { Name = name, HashedPassword = "aGFzaA==" });
            Do(AuthRoleAdd, new AuthRoleAddRequest { Name = name });
            Do(AuthUserGrantRole, new AuthUserGrantRoleRequest { User = name, Role = name });
        }

        ByteString zero = ByteString.CopyFrom(0);
        var writes = new Permission { PermType = Permission.Types.Type.Write, Key = zero, RangeEnd = zero };
        Do(AuthRoleGrantPermission, new AuthRoleGrantPermissionRequest { Name = "app", Perm = writes });
        Do(AuthEnable, new AuthEnableRequest());
        return new AuthCaller("app", cluster.Members[0].Member!.Auth.View.Revision);

        void Do(InternalRequestKind kind, IMessage request) =>
            Assert.Equal(EtcdError.None, cluster.ProposeUnchecked(kind, request));
    }
}
