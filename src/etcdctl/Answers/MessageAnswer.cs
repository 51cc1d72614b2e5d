using Google.Protobuf;
using Netcd.CommandLine.Answers;
using Netcd.CommandLine.Output;
using Netcd.Etcdctl.Output;

namespace Netcd.Etcdctl.Answers;

/// <summary>An answer that is one response message: JSON and protobuf come from the message.</summary>
/// <param name="message">The response.</param>
/// <param name="shape">Its JSON.</param>
internal abstract class MessageAnswer(IMessage message, MessageShape shape) : Answer
{
    /// <inheritdoc/>
    public override void WriteJson(TextOutput output, PrintStyle style) =>
        new JsonText(output).Message(message, shape).Raw("\n");

    /// <inheritdoc/>
    public override void WriteProtobuf(TextOutput output) => message.WriteTo(output);
}
