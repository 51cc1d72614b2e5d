using System.Buffers.Binary;
using System.Text;
using Netcd.Core.State.Auth.Passwords;
using Netcd.Core.State.Backend;
using Netcd.Primitives.GoText;
using Netcd.Protocol.Auth;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Leases;
using Netcd.Protocol.Rpc;

namespace Netcd.Core.Host.Offline.Replay;

/// <summary>Compares the leases, users, roles and alarms of two databases by their meaning.</summary>
internal sealed class RecordComparison
{
    private static readonly BucketId[] Buckets =
        [BucketId.Lease, BucketId.AuthUsers, BucketId.AuthRoles, BucketId.Auth, BucketId.Alarm];

    private readonly HashSet<(string User, string Password)> _passwords = [];

    /// <summary>Remembers a password that etcd 3.4 has logged, because each member salts it differently.</summary>
    public void Observe(ReadOnlySpan<byte> entry)
    {
        InternalRequestView.TryParse(entry, out InternalRequestView request);
        if (request.Kind == InternalRequestKind.AuthUserAdd
            && AuthUserAddRequest.Parser.ParseFrom(request.Body) is { HashedPassword: "" } added)
        {
            _passwords.Add((added.Name, added.Password));
        }
        else if (request.Kind == InternalRequestKind.AuthUserChangePassword
            && AuthUserChangePasswordRequest.Parser.ParseFrom(request.Body) is { HashedPassword: "" } changed)
        {
            _passwords.Add((changed.Name, changed.Password));
        }
    }

    /// <summary>Returns the first difference, or null.</summary>
    public ReplayDifference? Run(IBackendReader replayed, IBackendReader expected)
    {
        ReplayDifference? found = null;
        foreach (BucketId bucket in Buckets)
        {
            bool IsSame(ReadOnlySpan<byte> key, ReadOnlySpan<byte> _) =>
                (found ??= Compare(bucket, key, replayed.Get(bucket, key), expected.Get(bucket, key))) is null;
            expected.ForEach(bucket, IsSame);
            replayed.ForEach(bucket, IsSame);
        }

        return found;
    }

    private static string Name(BucketId bucket, ReadOnlySpan<byte> key) => bucket switch
    {
        BucketId.Lease => $"lease {Convert.ToHexStringLower(key)}",
        BucketId.AuthUsers => $"user {GoQuote.Quote(key)}",
        BucketId.AuthRoles => $"role {GoQuote.Quote(key)}",
        BucketId.Alarm when AlarmMember.Parser.ParseFrom(key) is var alarm =>
            $"alarm {alarm.Alarm.ToString().ToUpperInvariant()} of member {alarm.MemberID:x}",
        _ => $"setting {GoQuote.Quote(key)}",
    };

    private static string Describe(BucketId bucket, byte[]? value) => value is null ? "absent" : bucket switch
    {
        BucketId.Lease when Lease.Parser.ParseFrom(value) is var lease =>
            $"ID {lease.ID:x}, TTL {lease.TTL}, checkpoint {lease.RemainingTTL}",
        BucketId.AuthUsers when User.Parser.ParseFrom(value) is var user =>
            $"{GoQuote.Quote(user.Name.Span)} with roles {List(user.Roles.Select(static r => GoQuote.Quote(r)))}"
            + (user.Options is { NoPassword: true } ? " and no password" : ""),
        BucketId.AuthRoles when Role.Parser.ParseFrom(value) is var role =>
            $"{GoQuote.Quote(role.Name.Span)} with permissions " + List(role.KeyPermission.Select(
                static p => $"{p.PermType} {GoQuote.Quote(p.Key.Span)} to {GoQuote.Quote(p.RangeEnd.Span)}")),
        BucketId.Alarm => "active",
        _ => value.Length == 8 ? $"{BinaryPrimitives.ReadUInt64BigEndian(value)}" : Convert.ToHexStringLower(value),
    };

    private static string List(IEnumerable<string> items) =>
        $"[{string.Join(", ", items.Order(StringComparer.Ordinal))}]";

    private ReplayDifference? Compare(BucketId bucket, ReadOnlySpan<byte> key, byte[]? ours, byte[]? theirs)
    {
        if (ours is not null && theirs is not null && ours.AsSpan().SequenceEqual(theirs))
        {
            return null;
        }

        var difference = new ReplayDifference(Name(bucket, key), Describe(bucket, ours), Describe(bucket, theirs));
        return difference.Replayed != difference.Expected ? difference
            : bucket != BucketId.AuthUsers || HaveOnePassword(ours!, theirs!) ? null
            : difference with { Expected = "the same, but with another password" };
    }

    private bool HaveOnePassword(byte[] ours, byte[] theirs)
    {
        (User one, User other) = (User.Parser.ParseFrom(ours), User.Parser.ParseFrom(theirs));
        string name = one.Name.ToStringUtf8();
        return one.Password == other.Password || _passwords
            .Where(logged => logged.User == name)
            .Select(static logged => Encoding.UTF8.GetBytes(logged.Password))
            .Any(plain => Bcrypt.Verify(plain, one.Password.Span) && Bcrypt.Verify(plain, other.Password.Span));
    }
}
