using System.Security.Cryptography;
using System.Text;
using Netcd.Storage.Disk;

namespace Netcd.Backup.Format;

/// <summary>The secret from which the key of each backup file is derived. Immutable.</summary>
internal sealed class BackupKey
{
    private const int MinLength = 32;
    private const int MaxFileBytes = 4096;

    private readonly byte[] _secret;

    private BackupKey(string secret) => _secret = SHA256.HashData(Encoding.UTF8.GetBytes(secret));

    /// <summary>The empty secret: damage is still found, but anybody can read the files.</summary>
    public static BackupKey None { get; } = new("");

    /// <summary>Reads a key file. White space, line ends and the encoding of its text make no difference.</summary>
    /// <param name="disk">Where it is.</param>
    /// <param name="path">The file; empty for <see cref="None"/>.</param>
    /// <exception cref="IOException">It cannot be read or holds no usable key.</exception>
    public static BackupKey Read(IDisk disk, string path)
    {
        if (path.Length == 0)
        {
            return None;
        }

        using IDiskFile file = disk.Open(path, OpenMode.Read);
        byte[] bytes = new byte[MaxFileBytes + 1];
        int length = file.Read(bytes, 0);
        using var text = new StreamReader(new MemoryStream(bytes, 0, length));
        string secret = string.Concat(text.ReadToEnd().Where(static c => !char.IsWhiteSpace(c)));
        return length <= MaxFileBytes && secret.Length >= MinLength && secret.All(static c => char.IsBetween(c, '!', '~'))
            ? new BackupKey(secret)
            : throw new IOException($"{path} is not a backup key, which is {MinLength} to {MaxFileBytes} random ASCII characters: make one with `openssl rand -base64 32`");
    }

    /// <summary>Returns whether two key files had the same secret.</summary>
    public bool IsSameAs(BackupKey other) => CryptographicOperations.FixedTimeEquals(_secret, other._secret);

    /// <summary>32 bytes that depend on the secret, a salt and what they are for.</summary>
    internal byte[] Derive(byte[] salt, string purpose) => HKDF.DeriveKey(HashAlgorithmName.SHA256, _secret, 32, salt, Encoding.UTF8.GetBytes(purpose));
}
