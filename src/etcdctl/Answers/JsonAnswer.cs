using Netcd.CommandLine.Answers;
using Netcd.CommandLine.Output;
using Netcd.Diagnosis.Answers;

namespace Netcd.Etcdctl.Answers;

/// <summary>An answer of the console's API, with the same JSON as there.</summary>
/// <param name="answer">The answer.</param>
/// <param name="write">Writes it for people.</param>
internal sealed class JsonAnswer<T>(T answer, Action<TextOutput, T> write) : Answer
    where T : IAnswer
{
    /// <inheritdoc/>
    public override bool DependsOnRelease(OutputFormat format, PrintStyle style) => false;

    /// <inheritdoc/>
    public override void WriteSimple(TextOutput output, PrintStyle style) => write(output, answer);

    /// <inheritdoc/>
    public override void WriteJson(TextOutput output, PrintStyle style) => output.Line(JsonProperties.BytesOf(answer).Span);
}
