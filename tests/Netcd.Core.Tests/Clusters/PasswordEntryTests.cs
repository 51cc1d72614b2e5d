using Netcd.Core.Membership;
using Netcd.Core.State.Auth.Passwords;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;

namespace Netcd.Core.Tests.Clusters;

/// <summary>The cluster version is not decided while an initial member has never started.</summary>
public sealed class PasswordEntryTests
{
    [Theory]
    [InlineData(null, false)]
    [InlineData("3.4.23", true)]
    public void A_password_reaches_the_WAL_only_for_a_member_that_runs_3_4(string? peerVersion, bool isInClearText)
    {
        var cluster = new TestCluster(61, 3);
        (TestMember first, TestMember second) = (cluster.Members[0], cluster.Members[1]);
        first.Start();
        second.Start();
        cluster.Run(() => first.IsAnnounced && second.IsAnnounced);
        if (peerVersion is not null)
        {
            first.Member!.Releases.Learn(second.Id, EtcdVersion.Parse(peerVersion));
        }

        Change(InternalRequestKind.AuthUserAdd, new AuthUserAddRequest { Name = "ann", Password = "hunter1" });
        Change(
            InternalRequestKind.AuthUserChangePassword,
            new AuthUserChangePasswordRequest { Name = "ann", Password = "hunter2" });

        byte[] hash = first.Member!.Auth.View.Find("ann")!.PasswordHash.ToArray();
        Assert.True(Bcrypt.Verify("hunter2"u8, hash));

        // A new hash would end the user's tokens and watches.
        Change(
            InternalRequestKind.AuthUserChangePassword,
            new AuthUserChangePasswordRequest { Name = "ann", Password = "hunter2" });
        Assert.Equal(hash, first.Member.Auth.View.Find("ann")!.PasswordHash.ToArray());

        byte[] wal = first.Disk.ReadFile("/data/member/wal/0000000000000000-0000000000000000.wal");
        Assert.Equal(isInClearText, wal.AsSpan().IndexOf("hunter"u8) >= 0);

        void Change(InternalRequestKind kind, Google.Protobuf.IMessage request) =>
            Assert.Equal(
                EtcdError.None, cluster.Do(() => first.Member!.Auth.ChangeAsync(kind, request).InStep()).Error);
    }
}
