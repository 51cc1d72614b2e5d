using System.Text;
using Google.Protobuf;
using Netcd.CommandLine.Answers;
using Netcd.CommandLine.Output;
using Netcd.Core.Membership;
using Netcd.Etcdctl.Answers;
using Netcd.Protocol.Auth;
using Netcd.Protocol.Rpc;

namespace Netcd.Etcdctl.Tests;

/// <summary>What etcdctl 3.5.30, 3.6.14 and 3.7.1 print where they differ.</summary>
public sealed class ReleaseTests
{
    private static readonly ResponseHeader Header = new() { ClusterId = 0xc1, MemberId = 0xa1, RaftTerm = 2 };

    private static readonly StatusResponse Status = new()
    {
        Header = Header,
        Version = "3.6.14",
        DbSize = 90112,
        DbSizeInUse = 86016,
        DbSizeQuota = 100000,
        Leader = 0xa1,
        RaftIndex = 8,
        RaftTerm = 2,
        RaftAppliedIndex = 7,
        Errors = { "memberID:12887570741215969400 alarm:NOSPACE " },
        StorageVersion = "3.6.0",
        DowngradeInfo = new DowngradeInfo { Enabled = true, TargetVersion = "3.5.0" },
    };

    private static readonly MemberListResponse Members = new() { Header = Header, Members = { new Member { ID = 0xa1, Name = "m", PeerURLs = { "http://p" }, ClientURLs = { "http://c" } }, new Member { ID = 0xb, PeerURLs = { "http://q" }, IsLearner = true } } };

    public static TheoryData<string, string> StatusLines => new()
    {
        { "3.5", "e, a1, 3.6.14, 90 kB, true, false, 2, 8, 7, memberID:12887570741215969400 alarm:NOSPACE \n" },
        { "3.6", "e, a1, 3.6.14, 3.6.0, 90 kB, 86 kB, 5%, 100 kB, true, false, 2, 8, 7, memberID:12887570741215969400 alarm:NOSPACE , 3.5.0, true\n" },
    };

    [Theory]
    [MemberData(nameof(StatusLines))]
    public void Status_has_sixteen_columns_since_3_6(string release, string expected) => Assert.Equal(expected, Print(release, OutputFormat.Simple, new StatusAnswer([("e", Status)])));

    [Fact]
    public void Fields_of_status_came_in_3_6()
    {
        string[] added = ["\"StorageVersion\" : \"3.6.0\"", "\"DBSizeInUse\" : 86016", "\"DBSizeQuota\" : 100000", "\"DowngradeTargetVersion\" : \"3.5.0\"", "\"DowngradeEnabled\" : true"];
        string[] before = Print("3.5", OutputFormat.Fields, new StatusAnswer([("e", Status)])).Split('\n');
        string[] since = Print("3.6", OutputFormat.Fields, new StatusAnswer([("e", Status)])).Split('\n');
        Assert.Equal(added, since.Except(before));
        Assert.Equal(["\"Revision\" : 0"], before.Except(since));
    }

    [Theory]
    [InlineData("3.5", "e, 7\n")]
    [InlineData("3.6", "e, 7, 5\n")]
    [InlineData("3.7", "e, 7, 5\n")]
    public void The_revision_of_a_hash_is_shown_since_3_6(string release, string expected) =>
        Assert.Equal(expected, Print(release, OutputFormat.Simple, new HashKvAnswer([("e", new HashKVResponse { Header = Header, Hash = 7, HashRevision = 5 })])));

    [Theory]
    [InlineData("3.5", "added to cluster")]
    [InlineData("3.6", "added as learner to cluster")]
    public void A_new_learner_is_called_one_since_3_6(string release, string expected) =>
        Assert.Contains(expected, Print(release, OutputFormat.Simple, new MemberAddedAnswer(new MemberAddResponse { Header = Header, Member = new Member { ID = 1, IsLearner = true } }, "n", "u")), StringComparison.Ordinal);

    [Theory]
    [InlineData("3.5", """{"header":{"cluster_id":"c1","member_id":"a1","raft_term":2},"members":[{"ID":"a1","name":"m","peerURLs":["http://p"],"clientURLS":["http://c"]},{"ID":"b","name":"","peerURLs":["http://q"],"clientURLS":null}]}""")]
    [InlineData("3.6", """{"header":{"cluster_id":"c1","member_id":"a1","raft_term":2},"members":[{"ID":"a1","name":"m","peerURLs":["http://p"],"clientURLs":["http://c"]},{"ID":"b","name":"","peerURLs":["http://q"],"clientURLs":null}]}""")]
    [InlineData("3.7", """{"header":{"cluster_id":"c1","member_id":"a1","raft_term":2},"members":[{"ID":"a1","name":"m","peerURLs":["http://p"],"clientURLs":["http://c"]},{"ID":"b","peerURLs":["http://q"],"isLearner":true}]}""")]
    public void Members_with_hexadecimal_ids_differ_in_each_release(string release, string expected) => Assert.Equal(expected + "\n", Print(release, OutputFormat.Json, new MembersAnswer(Members), hex: true));

    [Theory]
    [InlineData("3.6", """{"header":{"cluster_id":193,"member_id":161,"raft_term":2},"members":[{"ID":161}]}""")]
    [InlineData("3.7", """{"header":{"cluster_id":"c1","member_id":"a1","raft_term":2},"members":[{"ID":"a1"}]}""")]
    public void Changes_of_members_hear_hex_since_3_7(string release, string expected)
    {
        var response = new MemberRemoveResponse { Header = Header, Members = { new Member { ID = 0xa1 } } };
        Assert.Equal(expected + "\n", Print(release, OutputFormat.Json, new MemberChangedAnswer(response, response.Header, response.Members, ""), hex: true));
    }

    [Theory]
    [InlineData("3.5", "Role root\nKV Read:\nKV Write:\n")]
    [InlineData("3.6", "Role root\nKV Read:\n\t[, <open ended>\nKV Write:\n\t[, <open ended>\n")]
    public void The_role_root_may_everything(string release, string expected) => Assert.Equal(expected, Print(release, OutputFormat.Simple, new RoleAnswer("root", new AuthRoleGetResponse { Header = Header })));

    [Theory]
    [InlineData("3.5", "Role r\nKV Read:\n\t[, <open ended> (prefix )\nKV Write:\n")]
    [InlineData("3.6", "Role r\nKV Read:\n\t[, <open ended>\nKV Write:\n")]
    public void The_empty_prefix_is_not_named_since_3_6(string release, string expected)
    {
        var response = new AuthRoleGetResponse { Header = Header, Perm = { new Permission { PermType = Permission.Types.Type.Read, RangeEnd = ByteString.CopyFrom(0) } } };
        Assert.Equal(expected, Print(release, OutputFormat.Simple, new RoleAnswer("r", response)));
    }

    [Theory]
    [InlineData("3.6", "\"Events\":[],\"CompactRevision\":5,\"Canceled\":true,\"Created\":false}\n")]
    [InlineData("3.7", "\"Events\":null,\"CompactRevision\":5,\"Canceled\":true,\"Created\":false,\"CancelReason\":\"\"}\n")]
    public void Watches_tell_a_reason_since_3_7(string release, string expected) =>
        Assert.EndsWith(expected, Print(release, OutputFormat.Json, new WatchAnswer(new WatchResponse { Header = Header, Canceled = true, CompactRevision = 5 })), StringComparison.Ordinal);

    [Theory]
    [InlineData("3.5", "\"ID\" : 255\n")]
    [InlineData("3.6", "\"ID\" : 00000000000000ff\n")]
    public void Fields_hear_hex_since_3_6(string release, string expected) =>
        Assert.Contains(expected, Print(release, OutputFormat.Fields, new LeasesAnswer(new LeaseLeasesResponse { Header = Header, Leases = { new LeaseStatus { ID = 255 } } }), hex: true), StringComparison.Ordinal);

    [Fact]
    public void A_table_of_3_6_breaks_long_cells()
    {
        string[] lines = Print("3.6", OutputFormat.Table, new StatusAnswer([("e", Status)])).Split('\n');
        Assert.EndsWith("|  memberID:12887570741215969400 |                    3.5.0 |              true |", lines[3], StringComparison.Ordinal);
        Assert.EndsWith("|                 alarm:NOSPACE  |                          |                   |", lines[4], StringComparison.Ordinal);
    }

    private static string Print(string release, OutputFormat format, Answer answer, bool hex = false)
    {
        var bytes = new MemoryStream();
        new Printer(new TextOutput(bytes, false), format, new PrintStyle(hex, false, EtcdRelease.Parse(release)!)).Print(answer);
        return Encoding.UTF8.GetString(bytes.ToArray());
    }
}
