using System.Security.Cryptography;
using System.Text;
using Netcd.Core.State.Auth.Passwords;
using Netcd.Primitives.GoText;

namespace Netcd.Server.Classic.V2.Auth;

/// <summary>
/// Hashes passwords, and checks those of requests whose user has changed since they began. Many watches may share such
/// a password, so recent results are remembered, under keyed hashes. Thread-safe.
/// </summary>
internal sealed class V2Passwords
{
    private const int Remembered = 1024;
    private const int Cost = 10;

    private readonly byte[] _key = RandomNumberGenerator.GetBytes(32);
    private readonly Dictionary<(string Digest, string Hash), bool> _results = [];
    private readonly Lock _lock = new();

    /// <summary>Hashes a password for storage; bytes after the 72nd do not count.</summary>
    public static string Hash(string password)
    {
        byte[] bytes = ByteText.ToBytes(password);
        return Encoding.ASCII.GetString(Bcrypt.Hash(bytes.AsSpan(0, Math.Min(bytes.Length, Bcrypt.MaxPasswordBytes)), Cost, RandomNumberGenerator.GetBytes(Bcrypt.SaltSize)));
    }

    /// <summary>Returns whether a password matches a stored hash. This is slow unless it is remembered.</summary>
    public bool Matches(string password, string hash) =>
        Recall(password, hash)
        ?? Remember(password, hash, Bcrypt.Verify(Encoding.UTF8.GetBytes(password), Encoding.ASCII.GetBytes(hash)));

    /// <summary>Returns the result of a recent check, or null if there is none.</summary>
    private bool? Recall(string password, string hash)
    {
        string digest = DigestOf(password);
        lock (_lock)
        {
            return _results.TryGetValue((digest, hash), out bool matches) ? matches : null;
        }
    }

    /// <summary>Stores the result of a check, and returns it.</summary>
    private bool Remember(string password, string hash, bool matches)
    {
        string digest = DigestOf(password);
        lock (_lock)
        {
            if (_results.Count >= Remembered)
            {
                _results.Clear();
            }

            return _results[(digest, hash)] = matches;
        }
    }

    private string DigestOf(string password) =>
        Convert.ToBase64String(HMACSHA256.HashData(_key, Encoding.UTF8.GetBytes(password)));
}
