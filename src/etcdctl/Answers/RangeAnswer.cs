using Google.Protobuf;
using Netcd.CommandLine.Answers;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Output;
using Netcd.Etcdctl.Output;
using Netcd.Primitives.Protobuf;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Rpc;

namespace Netcd.Etcdctl.Answers;

/// <summary>Answer of get. It is printed from the encoded response, because that can hold a whole database.</summary>
internal sealed class RangeAnswer : Answer
{
    private const int HeaderField = 1;
    private const int PairsField = 2;
    private const int MoreField = 3;
    private const int CountField = 4;

    private readonly byte[] _response;
    private readonly ResponseHeader _header = new();
    private readonly bool _hasMore;
    private readonly long _count;

    public RangeAnswer(RangeResponse response)
        : this(response.ToByteArray())
    {
    }

    /// <summary>Checks the whole response, so that nothing is printed of a malformed one.</summary>
    /// <exception cref="CommandException">The response is malformed.</exception>
    public RangeAnswer(byte[] response)
    {
        _response = response;
        var reader = new ProtoReader(response);
        while (reader.Next())
        {
            switch (reader.Field)
            {
                case HeaderField or PairsField when !IsWellFormed(reader): reader.Refuse(); break;
                case HeaderField: _header.MergeFrom(reader.Bytes()); break;
                case MoreField: _hasMore = reader.Bool(); break;
                case CountField: _count = reader.Int64(); break;
                default: reader.Skip(); break;
            }
        }

        if (reader.IsMalformed)
        {
            throw new CommandException(ExitCode.Error, "grpc: failed to unmarshal the received message");
        }
    }

    /// <inheritdoc/>
    public override void WriteSimple(TextOutput output, PrintStyle style)
    {
        for (var reader = new ProtoReader(_response); NextPair(ref reader, out KeyValueView pair);)
        {
            output.Pair(pair, style);
        }
    }

    /// <inheritdoc/>
    public override void WriteFields(TextOutput output, PrintStyle style)
    {
        output.Header(_header, style);
        for (var reader = new ProtoReader(_response); NextPair(ref reader, out KeyValueView pair);)
        {
            output.PairFields(pair, style);
        }

        output.Field("More", _hasMore);
        output.Field("Count", _count);
    }

    /// <inheritdoc/>
    public override void WriteJson(TextOutput output, PrintStyle style) =>
        new JsonText(output).Message(_response, MessageShapes.Range).Raw("\n");

    /// <inheritdoc/>
    public override void WriteProtobuf(TextOutput output) => output.Write(_response);

    /// <summary>Looks at the header or pair that a copy of the reader stands at.</summary>
    private static bool IsWellFormed(ProtoReader reader)
    {
        ReadOnlySpan<byte> content = reader.Bytes();
        if (reader.Field == PairsField)
        {
            return KeyValueView.TryParse(content, out _) && !reader.IsMalformed;
        }

        var header = new ProtoReader(content);
        while (header.Next())
        {
            header.Skip();
        }

        return !header.IsMalformed && !reader.IsMalformed;
    }

    private static bool NextPair(scoped ref ProtoReader reader, out KeyValueView pair)
    {
        while (reader.Next())
        {
            if (reader.Field == PairsField)
            {
                return KeyValueView.TryParse(reader.Bytes(), out pair);
            }

            reader.Skip();
        }

        pair = default;
        return false;
    }
}
