using System.Buffers;
using System.Buffers.Text;
using System.Text;
using System.Text.Unicode;
using Netcd.Primitives;

namespace Netcd.Etcdctl.Transfer;

/// <summary>Recognizes entries of <c>get -w json</c> that have lost all fields except their key and value.</summary>
internal sealed class Base64Suspicion
{
    // About one in twenty words of four letters is the base64 of some text.
    private const int ShortKey = 4;

    private bool _isRefuted;
    private byte[]? _key;

    /// <summary>One of the decoded keys if all entries so far look encoded, and otherwise null.</summary>
    public byte[]? Key => _isRefuted ? null : _key;

    /// <summary>Judges an entry. One that states its encoding shows that its author knows the difference.</summary>
    public void Add(byte[] key, byte[] value, bool namesEncoding)
    {
        if (_isRefuted || namesEncoding || Decode(key) is not { } name || !IsText(name)
            || Decode(value) is not { } content)
        {
            _isRefuted = true;
        }
        else if (key.Length > ShortKey || key is [.., (byte)'='] || IsText(content))
        {
            _key ??= name;
        }
    }

    private static byte[]? Decode(byte[] text)
    {
        byte[] bytes = [.. text];
        return Base64.DecodeFromUtf8InPlace(bytes, out int length) == OperationStatus.Done ? bytes[..length] : null;
    }

    private static bool IsText(byte[] bytes) =>
        bytes.Length > 0 && Utf8.IsValid(bytes)
        && Encoding.UTF8.GetString(bytes).EnumerateRunes().All(ShellText.IsPrintable);
}
