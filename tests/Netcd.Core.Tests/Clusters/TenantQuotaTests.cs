using System.Text;
using Google.Protobuf;
using Netcd.Core.Api;
using Netcd.Core.Host;
using Netcd.Core.Replication.Requests;
using Netcd.Core.State.Auth;
using Netcd.Core.State.Quotas;
using Netcd.Core.Tests.Auth;
using Netcd.Protocol.Auth;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;

namespace Netcd.Core.Tests.Clusters;

public sealed class TenantQuotaTests
{
    private readonly TestCluster _cluster =
        new TestCluster(13, 3, static o => o with { AuthTokens = new RevisionTokens() }).Start();

    private EtcdMember Leader => _cluster.Leader!.Member!;

    private TestMember Follower => _cluster.Members.First(member => member != _cluster.Leader);

    private Credentials Bob => new($"bob {Leader.Auth.View.Revision}", null);

    [Fact]
    public void A_lagging_follower_accepts_the_update_of_a_key_that_was_just_created()
    {
        SetRules("prefix a/ keys=1 bytes=10");
        DelayFollower();

        Assert.Equal(EtcdError.None, Put(Leader, "a/x", "1"u8));
        Assert.Null(Follower.Local("a/x"));
        Assert.Equal(EtcdError.None, Put(Follower.Member!, "a/x", "2"u8));
    }

    [Theory]
    [InlineData("keys=0", 1)]
    [InlineData("bytes=5kB", 9000)]
    public void A_permission_that_a_follower_has_not_applied_does_not_skip_the_quota(string limit, int size)
    {
        SetRules($"prefix a/ {limit}");
        EnableAuth();
        Assert.Equal(EtcdError.PermissionDenied, Put(Follower.Member!, "a/x", new byte[size], Bob));
        DelayFollower();

        ByteString key = ByteString.CopyFromUtf8("a/x");
        var permission = new Permission { PermType = Permission.Types.Type.Write, Key = key };
        Change(
            InternalRequestKind.AuthRoleGrantPermission,
            new AuthRoleGrantPermissionRequest { Name = "bob", Perm = permission });

        Assert.Equal(EtcdError.TooManyRequests, Put(Follower.Member!, "a/x", new byte[size], Bob));
    }

    [Fact]
    public void Leases_count_through_every_member_until_they_are_revoked_or_expire()
    {
        SetRules("user bob leases=3");
        EnableAuth();
        ApplyResult[] results = Grant(Leader, 10, ttl: 600);
        _cluster.RunFor(TimeSpan.FromSeconds(1));

        Assert.Equal(3, results.Count(static result => result.Error == EtcdError.None));
        Assert.Equal(
            new QuotaRefusal("etcdserver: quota exceeded: user \"bob\" is limited to 3 leases"),
            Grant(Follower.Member!, 1, ttl: 600)[0].Response);

        DelayFollower();
        long lease = ((LeaseGrantResponse)results[0].Response!).ID;
        _cluster.Do(async () => await Leader.Leases.RevokeAsync(new LeaseRevokeRequest { ID = lease }, Bob));
        Assert.Equal(EtcdError.None, Grant(Follower.Member!, 1, ttl: 5)[0].Error);
        _cluster.RunFor(TimeSpan.FromSeconds(10));
        Assert.Equal(EtcdError.None, Grant(Leader, 1, ttl: 600)[0].Error);
        Assert.Equal(3, Assert.Single(QuotaUsage.Of(Leader.Kv.Quotas.Accounts, Leader.Kv.Quotas.Owners)).Used);
    }

    [Fact]
    public void Lease_grants_count_against_the_write_rate()
    {
        SetRules("user bob write-rate=640/s");
        EnableAuth();

        Assert.InRange(Grant(Leader, 100, ttl: 600).Count(static result => result.Error == EtcdError.None), 20, 22);
    }

    [Theory]
    [InlineData("k8s\0\u0012\u0006\n\u0004J\u0002\b\u0001", true)]
    [InlineData("k8s\0\u0012\u0006\n\u0004B\u0002\b\u0001", false)]
    [InlineData("{\"metadata\":{\"deletionTimestamp\":\"2030\"}}", true)]
    [InlineData("{\"metadata\":{\"creationTimestamp\":\"2030\"}}", false)]
    [InlineData("k8s:enc:aescbc:v1:key:", true)]
    public void Only_an_object_that_Kubernetes_deletes_may_grow_in_a_full_prefix(string value, bool isAllowed)
    {
        Put(Leader, "a/pod", "small"u8);
        SetRules("prefix a/ bytes=1");

        Assert.Equal(isAllowed, Put(Leader, "a/pod", Encoding.UTF8.GetBytes(value)) == EtcdError.None);
        Assert.Equal(EtcdError.TooManyRequests, Put(Leader, "a/new", Encoding.UTF8.GetBytes(value)));
    }

    [Fact]
    public void Updates_that_look_like_deletions_cannot_grow_without_end()
    {
        SetRules("prefix a/ bytes=1000");
        string value = "deletionTimestamp";
        while (Put(Leader, "a/pod", Encoding.UTF8.GetBytes(value)) == EtcdError.None && value.Length < 100_000)
        {
            value += new string('x', 4000);
        }

        Assert.InRange(value.Length, 65_000, 71_000);
    }

    [Fact]
    public void Rules_that_limit_nothing_have_a_warning()
    {
        QuotaRule[] rules = QuotaRuleParser.Parse(
            "prefix /a/ keys=1\nprefix /b/* keys=1\nprefix “/c/” keys=1\nuser bob leases=1\nuser eve leases=1");
        string Warnings() => string.Join('|', rules.Select(rule => rule.WarningFor(Leader.Auth.View)));

        Assert.Matches(@"^\|.*wildcard\|.*typographic.*\|.*is disabled\|.*is disabled$", Warnings());
        EnableAuth();
        Assert.EndsWith("quotes||user \"eve\" does not exist", Warnings());
    }

    private EtcdError Put(EtcdMember member, string key, ReadOnlySpan<byte> value, Credentials caller = default)
    {
        var put = new PutRequest { Key = ByteString.CopyFromUtf8(key), Value = ByteString.CopyFrom(value) };
        return _cluster.Do(async () => await member.Kv.PutAsync(put.ToByteArray(), caller)).Error;
    }

    private ApplyResult[] Grant(EtcdMember member, int count, long ttl) => _cluster.Do(() => Task.WhenAll(
        Enumerable.Range(0, count).Select(_ => member.Leases.GrantAsync(new() { TTL = ttl }, Bob).InStep())));

    private void DelayFollower()
    {
        string url = Follower.Url;
        _cluster.Network.Delay = (_, to) => to == url ? TimeSpan.FromMilliseconds(200) : TimeSpan.Zero;
    }

    private void EnableAuth()
    {
        Change(InternalRequestKind.AuthRoleAdd, new AuthRoleAddRequest { Name = "bob" });
        foreach (string name in (string[])["root", "bob"])
        {
            var user = new AuthUserAddRequest { Name = name, Options = new() { NoPassword = true } };
            Change(InternalRequestKind.AuthUserAdd, user);
            Change(InternalRequestKind.AuthUserGrantRole, new AuthUserGrantRoleRequest { User = name, Role = name });
        }

        Change(InternalRequestKind.AuthEnable, new AuthEnableRequest());
        _cluster.RunFor(TimeSpan.FromSeconds(1));
    }

    private void Change(InternalRequestKind kind, IMessage request)
    {
        AuthApi auth = Leader.Auth;
        Assert.Equal(EtcdError.None, _cluster.Do(async () => await auth.ChangeAsync(kind, request)).Error);
    }

    private void SetRules(string text)
    {
        foreach (TestMember member in _cluster.Members)
        {
            member.Member!.Kv.Quotas.SetRules(QuotaRuleParser.Parse(text));
        }
    }
}
