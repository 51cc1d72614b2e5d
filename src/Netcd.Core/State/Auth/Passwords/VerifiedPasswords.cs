using System.Security.Cryptography;
using System.Text;
using Netcd.Core.Runtime.World;

namespace Netcd.Core.State.Auth.Passwords;

/// <summary>
/// Remembers for a short time which password has matched a stored hash, so that a repeated login needs no bcrypt. It
/// keeps only a keyed hash of both, and the key never leaves the memory. Thread-safe.
/// </summary>
internal sealed class VerifiedPasswords(IWorld world)
{
    /// <summary>The most passwords that are remembered. The oldest is forgotten first.</summary>
    public const int Capacity = 10_000;

    /// <summary>The time for which a check with bcrypt counts. Using its result does not extend it.</summary>
    public static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(5);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, Entry> _byHash = [];
    private readonly Queue<string> _oldestFirst = new();

    private readonly Lazy<byte[]> _key = new(() =>
    {
        byte[] key = new byte[HMACSHA256.HashSizeInBytes];
        world.FillSecret(key);
        return key;
    });

    /// <summary>Returns what stands for a password in the other methods.</summary>
    public Attempt AttemptOf(ReadOnlySpan<byte> password, ReadOnlySpan<byte> hash)
    {
        byte[] both = [.. hash, .. password];
        return new(Encoding.Latin1.GetString(hash), HMACSHA256.HashData(_key.Value, both));
    }

    /// <summary>Returns whether a password is remembered. If it is not, the caller must check it with bcrypt.</summary>
    public bool Contains(Attempt attempt)
    {
        lock (_lock)
        {
            return Find(attempt.Hash)?.Matches(attempt) == true;
        }
    }

    /// <summary>
    /// Does the same for a caller that may be refused or leave before it has paid for bcrypt. Such callers could try
    /// passwords at full speed, so the first wrong one ends this shortcut for as long as the hash is remembered.
    /// </summary>
    public bool ContainsUnchallenged(Attempt attempt)
    {
        lock (_lock)
        {
            if (Find(attempt.Hash) is not { } entry)
            {
                return false;
            }

            entry.IsChallenged |= !entry.Matches(attempt);
            return !entry.IsChallenged;
        }
    }

    /// <summary>Remembers a password that bcrypt has accepted.</summary>
    public void Add(Attempt attempt)
    {
        lock (_lock)
        {
            if (Find(attempt.Hash) is not null)
            {
                return;
            }

            if (_byHash.Count == Capacity)
            {
                _byHash.Remove(_oldestFirst.Dequeue());
            }

            _byHash.Add(attempt.Hash, new(attempt.Digest, world.Clock.GetTimestamp()));
            _oldestFirst.Enqueue(attempt.Hash);
        }
    }

    private Entry? Find(string hash)
    {
        while (_oldestFirst.TryPeek(out string? oldest)
            && world.Clock.GetElapsedTime(_byHash[oldest].VerifiedAt) >= Lifetime)
        {
            _byHash.Remove(_oldestFirst.Dequeue());
        }

        return _byHash.GetValueOrDefault(hash);
    }

    /// <summary>A stored hash, and the keyed hash of it and a password.</summary>
    internal readonly record struct Attempt(string Hash, byte[] Digest)
    {
        /// <summary>Stands for the result that the password is wrong. No hash of bcrypt looks like its name.</summary>
        public Attempt Refusal => this with { Hash = Convert.ToHexString(Digest) };
    }

    private sealed class Entry(byte[] digest, long verifiedAt)
    {
        public long VerifiedAt => verifiedAt;

        public bool IsChallenged { get; set; }

        public bool Matches(Attempt attempt) => CryptographicOperations.FixedTimeEquals(digest, attempt.Digest);
    }
}
