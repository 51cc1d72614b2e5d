using Google.Protobuf;
using Netcd.Core.Replication.Apply;
using Netcd.Protocol.Auth;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;

namespace Netcd.Core.Tests.Auth;

/// <summary>Beside etcd 3.4, an entry has the effect that it has on those members.</summary>
public sealed class OldPatchRulesTests
{
    [Theory]
    [InlineData(23L, false)]
    [InlineData(25L, true)]
    [InlineData(null, true)]
    public void A_reversed_range_is_stored_where_etcd_stores_it(long? patch, bool isRefused)
    {
        var fixture = AuthFixture.Enabled();
        var applier = new AuthApplier(fixture.Store, fixture.Lessor, fixture.Backend) { Etcd34Patch = () => patch };
        var reversed = new Permission { Key = AuthFixture.Text("z"), RangeEnd = AuthFixture.Text("a") };
        byte[] body = new AuthRoleGrantPermissionRequest { Name = "reader", Perm = reversed }.ToByteArray();
        byte[] entry = InternalRequestWriter.Encode(InternalRequestKind.AuthRoleGrantPermission, body, 1, "root"u8, 1);
        Assert.True(InternalRequestView.TryParse(entry, out InternalRequestView request));

        Assert.Equal(isRefused ? EtcdError.InvalidAuthManagement : EtcdError.None, applier.Apply(request, 1, 1).Error);
        Assert.False(fixture.View.Find("alice")!.Readable.Contains(new("z"u8, [])));
    }

    [Theory]
    [InlineData(23L, true)]
    [InlineData(27L, false)]
    [InlineData(null, false)]
    public void A_revocation_by_root_loses_to_a_change_of_roles_where_it_does_on_etcd(long? patch, bool isRefused)
    {
        var fixture = AuthFixture.Enabled();
        var applier = new AuthApplier(fixture.Store, fixture.Lessor, fixture.Backend) { Etcd34Patch = () => patch };
        fixture.Lessor.Grant(7, 100, fixture.Backend);
        fixture.Lessor.Attach(7, "key"u8.ToArray());
        byte[] body = new LeaseRevokeRequest { ID = 7 }.ToByteArray();
        byte[] entry = InternalRequestWriter.Encode(InternalRequestKind.LeaseRevoke, body, 1, "root"u8, 1);
        Assert.True(InternalRequestView.TryParse(entry, out InternalRequestView request));

        Assert.Equal(isRefused ? EtcdError.AuthOldRevision : EtcdError.None, applier.Check(request, isWaiting: false));
    }
}
