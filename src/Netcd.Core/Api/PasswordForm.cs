using Netcd.Core.Membership;
using Netcd.Core.Replication.Peers;
using Netcd.Core.State.Auth.Passwords;
using Netcd.Core.State.Membership;
using Netcd.Protocol.Errors;

namespace Netcd.Core.Api;

/// <summary>
/// Decides how a new password appears in the Raft log. etcd 3.4 ignores the hash in an entry and hashes the entry's
/// password itself. Later versions prefer the hash. Thread-safe.
/// </summary>
internal sealed class PasswordForm(PasswordHashing hashing, ClusterMembership membership, PeerReleases releases)
{
    private const int StandInLength = 40;

    private static readonly EtcdVersion FirstWithHashes = EtcdVersion.Cluster(3, 5);

    /// <summary>Returns the two fields of the entry. Only a cluster with etcd 3.4 gets the password itself.</summary>
    /// <param name="password">The new password.</param>
    /// <param name="current">The user's hash, which is proposed again if the password is the same.</param>
    public async ValueTask<(EtcdError Error, string Password, string Hash)> EncodeAsync(
        string password, ReadOnlyMemory<byte> current = default)
    {
        // A cluster stays at the lowest version there is until all of its initial members have started.
        bool allReadHashes, needsPassword;
        if (membership.View.ClusterVersion is { } version && version > EtcdVersion.MinCluster)
        {
            (allReadHashes, needsPassword) = (version >= FirstWithHashes, version < FirstWithHashes);
        }
        else
        {
            await releases.WhenAskedAsync();
            allReadHashes = releases.AllSince(FirstWithHashes, out needsPassword);
        }

        if (needsPassword)
        {
            return (EtcdError.None, password, "");
        }

        byte[]? hash = await hashing.HashAsync(password, current);
        if (hash is null or [])
        {
            return (hash is null ? EtcdError.TooManyRequests : EtcdError.PasswordTooLong, "", "");
        }

        // If an absent member turns out to run 3.4, it would let anyone in with an empty password. It gets a stand-in
        // that cannot be guessed instead.
        string encoded = Convert.ToBase64String(hash);
        return (EtcdError.None, allReadHashes ? "" : encoded[^StandInLength..], encoded);
    }
}
