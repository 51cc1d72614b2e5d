using Netcd.Primitives.GoText;
using Netcd.Primitives.Protobuf;

namespace Netcd.Core.State.V2;

/// <summary>A <see cref="V2Request"/> while its fields come in.</summary>
internal struct V2RequestDraft
{
    private ulong _id;
    private string? _method;
    private string? _path;
    private string? _value;
    private string? _prevValue;
    private bool _directory;
    private ulong _prevIndex;
    private bool? _prevExist;
    private long _expiration;
    private bool _wait;
    private ulong _since;
    private bool _recursive;
    private bool _sorted;
    private bool _quorum;
    private long _time;
    private bool _stream;
    private bool? _refresh;
    private bool _isV1;
    private bool _updatesDirectory;

    /// <summary>Takes the reader's current field; unknown ones do not count.</summary>
    public void Take(ref ProtoReader reader)
    {
        switch (reader.Field)
        {
            case 1: _id = reader.Varint(); break;
            case 2: _method = Method(reader.Bytes()); break;
            case 3: _path = ByteText.FromBytes(reader.Bytes()); break;
            case 4: _value = ByteText.FromBytes(reader.Bytes()); break;
            case 5: _directory = reader.Bool(); break;
            case 6: _prevValue = ByteText.FromBytes(reader.Bytes()); break;
            case 7: _prevIndex = reader.Varint(); break;
            case 8: _prevExist = reader.Bool(); break;
            case 9: _expiration = (long)reader.Varint(); break;
            case 10: _wait = reader.Bool(); break;
            case 11: _since = reader.Varint(); break;
            case 12: _recursive = reader.Bool(); break;
            case 13: _sorted = reader.Bool(); break;
            case 14: _quorum = reader.Bool(); break;
            case 15: _time = (long)reader.Varint(); break;
            case 16: _stream = reader.Bool(); break;
            case 17: _refresh = reader.Bool(); break;
            case V2RequestCodec.V1Field: _isV1 = reader.Bool(); break;
            case V2RequestCodec.UpdatesDirectoryField: _updatesDirectory = reader.Bool(); break;
            default: reader.Skip(); break;
        }
    }

    private static string Method(ReadOnlySpan<byte> text) => V2RequestCodec.MethodOf(text) ?? ByteText.FromBytes(text);

    /// <summary>The request.</summary>
    public readonly V2Request Build() => new()
    {
        Id = _id,
        Method = _method ?? "",
        Path = _path ?? "",
        Value = _value ?? "",
        Directory = _directory,
        PrevValue = _prevValue ?? "",
        PrevIndex = _prevIndex,
        PrevExist = _prevExist,
        Expiration = _expiration,
        Wait = _wait,
        Since = _since,
        Recursive = _recursive,
        Sorted = _sorted,
        Quorum = _quorum,
        Time = _time,
        Stream = _stream,
        Refresh = _refresh,
        IsV1 = _isV1,
        UpdatesDirectory = _updatesDirectory,
    };
}
