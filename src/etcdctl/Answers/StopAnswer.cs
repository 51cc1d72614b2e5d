using Netcd.CommandLine.Answers;
using Netcd.CommandLine.Output;

namespace Netcd.Etcdctl.Answers;

/// <summary>The result of <c>member can-stop</c>.</summary>
/// <param name="member">The name of the member.</param>
/// <param name="canStop">Whether the cluster keeps its quorum without it.</param>
/// <param name="summary">The reason.</param>
/// <param name="problems">A sentence for each other voter that does not count.</param>
internal sealed class StopAnswer(string member, bool canStop, string summary, IReadOnlyList<string> problems) : Answer
{
    public bool CanStop => canStop;

    /// <summary>The result as printable lines.</summary>
    public string Text => string.Join(
        "\n  ",
        problems.Prepend($"{member} {(canStop ? "can" : "cannot")} stop. {summary}").Select(TerminalText.Printable));

    /// <inheritdoc/>
    public override void WriteSimple(TextOutput output, PrintStyle style) => output.Line(Text);

    /// <inheritdoc/>
    public override void WriteJson(TextOutput output, PrintStyle style) => new JsonText(output)
        .Raw("{\"member\":").Text(member).Raw(",\"canStop\":").Bool(canStop).Raw(",\"summary\":").Text(summary)
        .Raw(",\"problems\":").List(problems, static (json, problem) => json.Text(problem)).Raw("}\n");
}
