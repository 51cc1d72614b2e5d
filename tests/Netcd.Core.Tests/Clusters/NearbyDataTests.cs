using Netcd.Core.Bootstrap;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Tests.Clusters;

/// <summary>A member one directory below prevents a bootstrap only if it has something to lose.</summary>
public sealed class NearbyDataTests
{
    [Theory]
    [InlineData("nothing", false, false)]
    [InlineData("nothing", true, false)]
    [InlineData("key", false, true)]
    [InlineData("key", true, true)]
    [InlineData("user", false, true)]
    [InlineData("user", true, true)]
    [InlineData("damage", false, true)]
    public void A_member_counts_if_it_had_keys_or_users(string content, bool isKilled, bool counts)
    {
        TestCluster cluster = new TestCluster(1, 1, static o => o with { DataDirectory = "/etcd/default" }).Start();
        TestMember member = cluster.Members[0];
        var user = new AuthUserAddRequest { Name = "root" };
        Assert.Equal(EtcdError.None, cluster.Do(async () => content switch
        {
            "key" => await member.PutAsync("k", "v"),
            "user" => (await member.Member!.Auth.ChangeAsync(default, InternalRequestKind.AuthUserAdd, user, default))
                .Error,
            _ => EtcdError.None,
        }));
        (isKilled ? (Action)(() => member.Kill()) : () => member.Stop())();
        if (content == "damage")
        {
            member.Disk.WriteFile("/etcd/default/member/snap/db", [.. Enumerable.Repeat((byte)1, 16384)]);
        }

        MemberOptions above = member.Options with { DataDirectory = "/etcd" };
        StartFacts facts = new StartInspection(above, member.Disk, TimeProvider.System, NullLog.Instance).Run();

        Assert.Equal(counts, facts.MisplacedData is not null);
    }
}
