using Google.Protobuf;
using Netcd.Core.Tests.Releases;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Rpc;
using Netcd.Storage.Disk.Memory;

namespace Netcd.Core.Tests.Clusters;

/// <summary>Only some members are restored, or not all to the same moment, although they have the same IDs.</summary>
public sealed class PartialRestoreTests
{
    private static readonly ByteString Other = ByteString.CopyFromUtf8("other");

    private readonly TestCluster _cluster = new TestCluster(1, 3).Start();
    private readonly MemoryDisk _saved;

    public PartialRestoreTests()
    {
        _cluster.Do(() => First.PutAsync("key", "value"));
        _saved = Save();
    }

    private TestMember First => _cluster.Members[0];

    private TestMember Last => _cluster.Members[^1];

    [Theory]
    [InlineData("restored first", false)]
    [InlineData("restored first", true)]
    [InlineData("one empty first", false)]
    [InlineData("both empty first", false)]
    public void Empty_members_never_replace_the_data_of_a_restored_one(string order, bool autoJoin)
    {
        _cluster.RestoreFrom(_saved, [First]);
        _cluster.Members.Skip(1).ToList().ForEach(static member => member.Disk = new MemoryDisk());
        int[] indexes = order == "restored first" ? [0, 1, 2] : order == "one empty first" ? [1, 0, 2] : [1, 2, 0];

        foreach (TestMember member in indexes.Select(index => _cluster.Members[index]))
        {
            member.Options = member.Options with { AutoJoin = autoJoin };
            member.Start();
            _cluster.RunFor(TimeSpan.FromSeconds(30));
        }

        Assert.False(First.IsAnnounced);
        Assert.Equal(order == "both empty first", Last.IsAnnounced);
        Assert.Equal("value", First.Local("key"));
        Assert.True(First.Log.Has("Restore all members from the same") || Last.Log.Has("was restored"));

        // The remedy is to restore the others too.
        _cluster.RestoreFrom(_saved, _cluster.Members.Skip(1));
        _cluster.Start();
        Assert.All(_cluster.Members, static member => Assert.Equal("value", member.Local("key")));
    }

    [Fact]
    public void An_empty_member_with_another_token_is_told_to_restore_too()
    {
        _cluster.RestoreFrom(_saved, [First]);
        (Last.Disk, Last.Options) = (new MemoryDisk(), Last.Options with { InitialClusterToken = "earlier" });

        First.Start();
        _cluster.RunFor(TimeSpan.FromSeconds(10));
        Last.Start();
        _cluster.RunFor(TimeSpan.FromSeconds(5));

        Assert.True(Last.Log.Has("restore it like that peer"));
        Assert.False(First.Log.Has("this member has no data"));
    }

    [Theory]
    [InlineData("key")]
    [InlineData("lease")]
    [InlineData("role")]
    public void Members_that_were_restored_to_different_moments_form_no_quorum(string change)
    {
        _ = change switch
        {
            "key" => _cluster.ProposeUnchecked(InternalRequestKind.Put, new PutRequest { Key = Other }),
            "lease" => _cluster.ProposeUnchecked(
                InternalRequestKind.LeaseGrant, new LeaseGrantRequest { ID = 7, TTL = 3600 }),
            _ => _cluster.ProposeUnchecked(InternalRequestKind.AuthRoleAdd, new AuthRoleAddRequest { Name = "app" }),
        };
        _cluster.RestoreFrom(Save(), _cluster.Members);
        _cluster.RestoreFrom(_saved, [First]);

        _cluster.Members.Take(2).ToList().ForEach(static member => member.Start());
        _cluster.RunFor(TimeSpan.FromSeconds(30));

        Assert.DoesNotContain(_cluster.Running, static member => member.IsAnnounced);
        Assert.True(First.Log.Has("Restore all members from the same"));
        Last.Start();
        _cluster.Run(() => Last.IsAnnounced);
        Assert.Equal("value", Last.Local("key"));
    }

    private MemoryDisk Save()
    {
        _cluster.RunFor(TimeSpan.FromSeconds(2));
        return First.Disk.Clone();
    }
}
