using System.Text;
using Google.Protobuf;
using Netcd.Core.Host;
using Netcd.Core.Replication.Requests;
using Netcd.Core.State.Auth;
using Netcd.Protocol.Auth;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;

namespace Netcd.Core.Tests.Clusters;

/// <summary>
/// What is in the log is applied by the rules of etcd 3.5, gaps included, whoever proposed it; what is stricter is decided before. A request
/// of another make is one that goes into the log without being asked about.
/// </summary>
public sealed class AppliedRulesTests
{
    private readonly TestCluster _cluster = new TestCluster(41, 1).Start();

    private TestMember Only => _cluster.Members[0];

    private EtcdMember Member => Only.Member!;

    [Fact]
    public void Puts_in_nested_transactions_pass_when_there_is_no_space_but_are_not_proposed()
    {
        Alarm(AlarmType.Nospace, isActive: true);
        Assert.Equal(EtcdError.None, OfOthers(InternalRequestKind.Txn, Nested(Put("nested"))));
        Assert.Equal("v", Only.Local("nested"));
        Assert.Equal(EtcdError.NoSpace, OfOthers(InternalRequestKind.Txn, new TxnRequest { Success = { Put("flat") } }));
        Assert.Equal(EtcdError.NoSpace, Txn(Nested(Put("own"))).Error);
        Assert.Null(Only.Local("own"));

        Alarm(AlarmType.Nospace, isActive: false);
        Assert.Equal(EtcdError.None, Txn(Nested(Put("own"))).Error);
    }

    [Fact]
    public void Permissions_do_not_count_while_an_alarm_is_active_so_they_are_asked_for_before()
    {
        ulong revision = EnableAuth();
        var bob = new AuthCaller("bob", revision);
        byte[] delete = new DeleteRangeRequest { Key = Text("k") }.ToByteArray();
        Assert.Equal(EtcdError.PermissionDenied, OfOthers(InternalRequestKind.DeleteRange, delete, bob));

        Alarm(AlarmType.Nospace, isActive: true);
        Assert.Equal(EtcdError.PermissionDenied, _cluster.Do(async () => (await Member.Kv.DeleteRangeAsync(delete, new Credentials(null, "bob"))).Error));
        Assert.Equal(EtcdError.PermissionDenied, _cluster.Do(async () => (await Member.Auth.ChangeAsync(InternalRequestKind.AuthUserGrantRole, new AuthUserGrantRoleRequest { User = "bob", Role = "root" }, "bob")).Error));
        Assert.Equal("v", Only.Local("k"));
        Assert.Equal(EtcdError.None, OfOthers(InternalRequestKind.DeleteRange, delete, bob));
        Assert.Null(Only.Local("k"));

        Alarm(AlarmType.Nospace, isActive: false);
        Assert.Equal(EtcdError.PermissionDenied, OfOthers(InternalRequestKind.DeleteRange, delete, bob));
    }

    [Fact]
    public void What_a_transaction_reads_needs_permission_before_it_is_proposed()
    {
        var bob = new AuthCaller("bob", EnableAuth(writable: "w"));
        var request = new TxnRequest { Success = { Put("w"), Range("k", 0) } };
        Assert.Equal(EtcdError.PermissionDenied, Txn(request, bob).Error);
        Assert.Null(Only.Local("w"));
    }

    [Fact]
    public void The_last_alarm_that_was_raised_is_in_force_also_after_a_restart()
    {
        Alarm(AlarmType.Corrupt, isActive: true);
        Assert.Equal(EtcdError.Corrupt, OfOthers(InternalRequestKind.DeleteRange, new DeleteRangeRequest { Key = Text("k") }));
        Alarm(AlarmType.Nospace, isActive: true);
        Restart();
        Assert.Equal(EtcdError.None, OfOthers(InternalRequestKind.DeleteRange, new DeleteRangeRequest { Key = Text("k") }));
        Assert.Equal(EtcdError.Corrupt, _cluster.Do(async () => (await Member.Kv.DeleteRangeAsync(new DeleteRangeRequest { Key = Text("k") }.ToByteArray())).Error));

        Alarm(AlarmType.Nospace, isActive: false);
        Restart();
        Assert.Equal(EtcdError.None, OfOthers(InternalRequestKind.Put, new PutRequest { Key = Text("k"), Value = Text("v") }));
        Assert.Equal(EtcdError.Corrupt, _cluster.Do(() => Only.PutAsync("k", "v")));
    }

    [Fact]
    public void A_transaction_that_reads_an_old_revision_is_refused_by_all_members_or_by_none()
    {
        for (int i = 0; i < 4; i++)
        {
            Assert.Equal(EtcdError.None, _cluster.Do(() => Only.PutAsync("k", $"{i}")));
        }

        var request = new TxnRequest { Success = { Range("k", 3), Put("w") } };
        ApplyResult result = Txn(request);
        Assert.Equal(EtcdError.None, result.Error);
        TxnResponse response = TxnResponse.Parser.ParseFrom(result.Body!.Written);
        Assert.True(response.Succeeded);
        Assert.Equal("1", response.Responses[0].ResponseRange.Kvs[0].Value.ToStringUtf8());
        Assert.Equal(result.Revision, response.Responses[1].ResponsePut.Header.Revision);

        Assert.Equal(EtcdError.None, _cluster.Do(async () => (await Member.Kv.CompactAsync(new CompactionRequest { Revision = 4 }.ToByteArray())).Error));
        long revision = Member.Store.CurrentRevision;
        Assert.Equal(EtcdError.Compacted, Txn(request).Error);
        Assert.Equal(EtcdError.FutureRevision, Txn(new TxnRequest { Failure = { Range("k", 99) }, Success = { Put("w"), Range("k", 99) } }).Error);
        Assert.Equal(revision, Member.Store.CurrentRevision);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Reads_at_a_revision_are_answered_in_the_form_that_was_asked_for(bool succeeds)
    {
        Assert.Equal(EtcdError.None, _cluster.Do(() => Only.PutAsync("k", "1")));
        Assert.Equal(EtcdError.None, _cluster.Do(() => Only.PutAsync("k", "2")));
        RequestOp[] operations = [Range("k", 0), Range("k", 2), Put("w"), new RequestOp { RequestTxn = Nested(Range("k", 2)) }, Range("k", 3), Range("none", 3)];
        var request = new TxnRequest
        {
            Compare = { new Compare { Key = Text("k"), Target = Compare.Types.CompareTarget.Version, Result = succeeds ? Compare.Types.CompareResult.Greater : Compare.Types.CompareResult.Less } },
        };
        (succeeds ? request.Success : request.Failure).Add(operations);
        (succeeds ? request.Failure : request.Success).Add([Put("other"), Range("k", 2)]);
        TxnResponse response = TxnResponse.Parser.ParseFrom(Txn(request).Body!.Written);
        Assert.Equal(succeeds, response.Succeeded);
        Assert.Equal(
            ["2", "1", "put", "nested 1", "2", ""],
            response.Responses.Select(static r => r.ResponseCase switch
            {
                ResponseOp.ResponseOneofCase.ResponseRange => Value(r),
                ResponseOp.ResponseOneofCase.ResponsePut => "put",
                _ => "nested " + Value(r.ResponseTxn.Responses[0].ResponseTxn.Responses[0]),
            }));
        Assert.All(response.Responses, static r => Assert.True(r.ResponseRange is null || r.ResponseRange.Header.Revision > 0));

        static string Value(ResponseOp response) => response.ResponseRange.Kvs.FirstOrDefault()?.Value.ToStringUtf8() ?? "";
    }

    private static ByteString Text(string text) => ByteString.CopyFromUtf8(text);

    private static RequestOp Put(string key) => new() { RequestPut = new PutRequest { Key = Text(key), Value = Text("v") } };

    private static RequestOp Range(string key, long revision) => new() { RequestRange = new RangeRequest { Key = Text(key), Revision = revision } };

    private static TxnRequest Nested(RequestOp operation) => new() { Success = { new RequestOp { RequestTxn = new TxnRequest { Success = { operation } } } } };

    private ApplyResult Txn(TxnRequest request, AuthCaller caller = default) =>
        _cluster.Do(async () => await Member.Kv.TxnAsync(new(null, caller.Name), new(request.ToByteArray())));

    private EtcdError OfOthers(InternalRequestKind kind, IMessage request, AuthCaller caller = default) => OfOthers(kind, request.ToByteArray(), caller);

    private EtcdError OfOthers(InternalRequestKind kind, byte[] request, AuthCaller caller = default) => _cluster.Do(async () =>
        (await Member.Proposer.ProposeAsync(id => InternalRequestWriter.Encode(kind, request, id, Encoding.UTF8.GetBytes(caller.Name ?? ""), caller.Revision))).Error);

    private void Alarm(AlarmType type, bool isActive) => Assert.Equal(EtcdError.None, OfOthers(
        InternalRequestKind.Alarm,
        new AlarmRequest { MemberID = 7, Alarm = type, Action = isActive ? AlarmRequest.Types.AlarmAction.Activate : AlarmRequest.Types.AlarmAction.Deactivate }));

    private void Restart()
    {
        Only.Stop();
        Only.Start();
        _cluster.Run(() => Only.IsAnnounced);
    }

    /// <summary>Puts k, makes the users root and bob, of whom bob may write one key, and turns authentication on.</summary>
    private ulong EnableAuth(string writable = "other")
    {
        Assert.Equal(EtcdError.None, _cluster.Do(() => Only.PutAsync("k", "v")));
        string hash = Convert.ToBase64String("hash"u8);
        Do(InternalRequestKind.AuthUserAdd, new AuthUserAddRequest { Name = "root", HashedPassword = hash });
        Do(InternalRequestKind.AuthUserAdd, new AuthUserAddRequest { Name = "bob", HashedPassword = hash });
        Do(InternalRequestKind.AuthRoleAdd, new AuthRoleAddRequest { Name = "writer" });
        Do(InternalRequestKind.AuthRoleGrantPermission, new AuthRoleGrantPermissionRequest { Name = "writer", Perm = new Permission { PermType = Permission.Types.Type.Write, Key = Text(writable) } });
        Do(InternalRequestKind.AuthUserGrantRole, new AuthUserGrantRoleRequest { User = "root", Role = "root" });
        Do(InternalRequestKind.AuthUserGrantRole, new AuthUserGrantRoleRequest { User = "bob", Role = "writer" });
        Do(InternalRequestKind.AuthEnable, new AuthEnableRequest());
        return Member.Auth.View.Revision;

        void Do(InternalRequestKind kind, IMessage request) => Assert.Equal(EtcdError.None, OfOthers(kind, request));
    }
}
