using Google.Protobuf;
using Netcd.Core.State.Auth;
using Netcd.Protocol.Auth;
using Netcd.Protocol.Rpc;
using static Netcd.Protocol.Codec.InternalRequestKind;

namespace Netcd.Core.Tests.Auth;

public sealed class AccessRulesTests
{
    [Fact]
    public void Digest_never_changes() =>
        Assert.Equal(-587647093857917369, AuthFixture.Enabled().Store.Digest);

    [Theory]
    [InlineData("r a b; r a c; r a c; r a b", "r a c", true)]
    [InlineData("r a b; r b c", "r a c", true)]
    [InlineData("r a c; w a b; w b c", "rw a c", true)]
    [InlineData("r a b", "r a c", false)]
    [InlineData("r a b", "w a b", false)]
    [InlineData("r a b", "r a \0", false)]
    public void Roles_have_the_same_digest_if_they_grant_the_same_keys(string one, string other, bool isSame)
    {
        Assert.Equal(isSame, DigestOf(one) == DigestOf(other));

        static long DigestOf(string grants)
        {
            var fixture = new AuthFixture();
            fixture.Do(AuthRoleAdd, new AuthRoleAddRequest { Name = "app" });
            foreach (string[] grant in grants.Split("; ").Select(static each => each.Split(' ')))
            {
                var type = (Permission.Types.Type)Array.IndexOf(["r", "w", "rw"], grant[0]);
                fixture.Grant("app", type, grant[1], grant[2]);
            }

            return fixture.Store.Digest;
        }
    }

    [Fact]
    public void Random_changes_leave_the_same_state_as_reading_the_database()
    {
        var (changed, random) = (AuthFixture.Enabled(), new Random(1));
        for (int step = 0; step < 2000; step++)
        {
            (string user, string role) = ($"u{random.Next(6)}", $"r{random.Next(4)}");
            ByteString key = AuthFixture.Text($"k{random.Next(3)}");
            var permission = new Permission { Key = key, PermType = (Permission.Types.Type)random.Next(3) };
            (Protocol.Codec.InternalRequestKind kind, IMessage request) = random.Next(14) switch
            {
                0 => (AuthUserDelete, new AuthUserDeleteRequest { Name = user }),
                1 => (AuthRoleDelete, new AuthRoleDeleteRequest { Role = role }),
                2 => (AuthUserRevokeRole, new AuthUserRevokeRoleRequest { Name = user, Role = role }),
                3 => (AuthRoleRevokePermission, new AuthRoleRevokePermissionRequest { Role = role, Key = key }),
                < 6 => (AuthUserAdd, new AuthUserAddRequest { Name = user }),
                < 8 => (AuthRoleAdd, new AuthRoleAddRequest { Name = role }),
                < 11 => (AuthUserGrantRole, new AuthUserGrantRoleRequest { User = user, Role = role }),
                _ => (AuthRoleGrantPermission, (IMessage)new AuthRoleGrantPermissionRequest
                {
                    Name = role,
                    Perm = permission,
                }),
            };
            AuthView before = changed.View;
            string described = Describe(before);

            changed.Apply(kind, request, "root", before.Revision);

            var read = new AuthFixture();
            read.Store.Restore(changed.Backend);
            Assert.Equal(read.Store.Digest, changed.Store.Digest);
            Assert.Equal(Describe(read.View), Describe(changed.View));
            Assert.Equal(described, Describe(before));
        }
    }

    [Fact]
    public void A_change_allocates_little_more_with_ten_times_the_users()
    {
        Assert.InRange(BytesForEach(5000), 0, 1.5 * BytesForEach(500));

        static double BytesForEach(int users)
        {
            var fixture = new AuthFixture();
            long before = GC.GetAllocatedBytesForCurrentThread();
            for (int i = 0; i < users; i++)
            {
                fixture.Do(AuthUserAdd, new AuthUserAddRequest { Name = $"u{i}" });
                fixture.Do(AuthRoleAdd, new AuthRoleAddRequest { Name = $"r{i}" });
                fixture.Do(AuthUserGrantRole, new AuthUserGrantRoleRequest { User = $"u{i}", Role = $"r{i}" });
                fixture.Grant($"r{i}", Permission.Types.Type.Read, "k", "");
            }

            return (GC.GetAllocatedBytesForCurrentThread() - before) / (double)users;
        }
    }

    private static string Describe(AuthView view) => string.Join(
        ';',
        from number in Enumerable.Range(0, 6)
        let user = view.Find($"u{number}")
        from key in (byte[][])[[.. "k0"u8], [.. "k1"u8], [.. "k2"u8]]
        select $"{user?.Stored.Roles} {user?.Readable.Contains(new(key, []))} {user?.Writable.Contains(new(key, []))}");
}
