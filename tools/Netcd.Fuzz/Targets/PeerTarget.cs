using System.Buffers;
using Netcd.Raft;
using Netcd.Server.Peers.Streams;

namespace Netcd.Fuzz.Targets;

/// <summary>
/// The lowest bit of the first byte selects the kind of peer stream, and the others the size of each read. The rest is
/// the stream.
/// </summary>
internal sealed class PeerTarget : FuzzTarget
{
    // A heartbeat is one byte, and it is decoded and encoded twice.
    protected override long AllowancePerByte => 1024;

    public override IEnumerable<byte[]> Seeds()
    {
        Entry[] entries =
        [
            new() { Term = 2, Index = 5, Data = "data"u8.ToArray() },
            new() { Term = 2, Index = 6, Type = (EntryType)1, Data = RaftCodec.Encode(new ConfChange { NodeId = 3 }) },
        ];
        var append = new Message { Type = MessageType.MsgApp, From = 1, To = 2, Term = 2, LogTerm = 2, Index = 4 };
        var state = new ConfState { Voters = [1, 2], Learners = [3], VotersOutgoing = [1], AutoLeave = true };
        var snapshot = new Snapshot { Data = entries[0].Data, Metadata = new() { Index = 9, ConfState = state } };
        yield return Encode(StreamKind.MsgApp, append, LinkHeartbeat.Message, append with { Entries = entries });
        yield return Encode(
            StreamKind.Message,
            append with { Entries = entries, Context = entries[0].Data, Reject = true, RejectHint = 3 },
            append with { Type = MessageType.MsgSnap, Snapshot = snapshot });
    }

    protected override bool Run(byte[] input)
    {
        var kind = (StreamKind)(input[0] & 1);
        (bool isValid, byte[] whole) = Decode(kind, input.AsMemory(1), PieceSize(0));
        (bool isValidInPieces, byte[] inPieces) = Decode(kind, input.AsMemory(1), PieceSize(input[0] >> 1));
        Require(isValid == isValidInPieces && whole.SequenceEqual(inPieces), "the size of reads changed the messages");
        return isValid;
    }

    private static (bool IsValid, byte[] Messages) Decode(StreamKind kind, ReadOnlyMemory<byte> stream, int piece)
    {
        IMessageDecoder decoder = kind.NewDecoder(1, 2);
        var output = new ArrayBufferWriter<byte>();
        int start = 0;
        bool isValid = Accepts<InvalidDataException>(() =>
        {
            for (int end = 0; end < stream.Length;)
            {
                end = Math.Min(end + piece, stream.Length);
                var unread = new ReadOnlySequence<byte>(stream[start..end]);
                while (decoder.TryDecode(ref unread, out Message message))
                {
                    MessageFrame.Write(message, output);
                    foreach (Entry entry in message.Entries.Span)
                    {
                        RaftCodec.TryDecodeConfChange(entry.Data, out _);
                        RaftCodec.TryDecodeConfChangeV2(entry.Data, out _);
                    }
                }

                start = end - (int)unread.Length;
            }
        });
        return (isValid && start == stream.Length, output.WrittenSpan.ToArray());
    }

    private static byte[] Encode(StreamKind kind, params Message[] messages)
    {
        IMessageEncoder encoder = kind.NewEncoder();
        var output = new ArrayBufferWriter<byte>();
        Array.ForEach(messages, message => encoder.Encode(message, output));
        return [(byte)(6 | (int)kind), .. output.WrittenSpan];
    }
}
