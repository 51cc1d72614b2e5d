using Netcd.CommandLine.Answers;
using Netcd.CommandLine.Output;
using Netcd.Core.Host.Offline;

namespace Netcd.Etcdutl.Answers;

/// <summary>Answer of recover.</summary>
internal sealed class RecoveryAnswer(ClusterRecovery recovery) : Answer
{
    /// <inheritdoc/>
    public override void WriteSimple(TextOutput output, PrintStyle style)
    {
        foreach (Survivor survivor in recovery.Survivors)
        {
            output.Line(TerminalText.Printable(survivor.Problem.Length > 0
                ? $"{survivor.Directory}: cannot be used: {survivor.Problem}"
                : $"{survivor.Directory}: member {survivor.Identity.NodeId:x} ({survivor.Name}), log up to entry {survivor.Last.Index} of term {survivor.Last.Term}, committed up to {survivor.CommitIndex}"));
        }

        foreach (Survivor unused in recovery.Survivors.Where(static s => s.Problem.Length == 0 && !s.HasHistory))
        {
            output.Line(TerminalText.Printable(
                $"{unused.Directory} never received data from a leader, so its member counts as missing."));
        }

        Survivor best = recovery.Best;
        output.Line(TerminalText.Printable($"The most up-to-date directory is {best.Directory}."));
        output.Line(DescribeLoss());
        foreach (string doubt in recovery.Doubts)
        {
            output.Line(TerminalText.Printable(doubt));
        }

        if (best.Last.Index > best.CommitIndex)
        {
            output.Line($"Entries after {best.CommitIndex} are kept too, since they may have been acknowledged; their clients may also have seen an error.");
        }
    }

    /// <inheritdoc/>
    public override void WriteJson(TextOutput output, PrintStyle style) => output.Line(new JsonText()
        .Raw("{\"best\":").Text(recovery.Best.Directory).Raw(",\"complete\":").Bool(recovery.IsComplete)
        .Raw(",\"directories\":").List(recovery.Survivors, static (json, survivor) => json
            .Raw("{\"path\":").Text(survivor.Directory).Raw(",\"memberID\":").Text($"{survivor.Identity.NodeId:x}").Raw(",\"name\":").Text(survivor.Name)
            .Raw(",\"lastTerm\":").Number(survivor.Last.Term).Raw(",\"lastIndex\":").Number(survivor.Last.Index).Raw(",\"commitIndex\":").Number(survivor.CommitIndex)
            .Raw(",\"problem\":").Text(survivor.Problem).Raw("}"))
        .Raw(",\"missingMemberIDs\":").List(recovery.Missing, static (json, id) => json.Text($"{id:x}"))
        .Raw(",\"doubts\":").List(recovery.Doubts, static (json, doubt) => json.Text(doubt))
        .Raw("}").Utf8);

    private string DescribeLoss() => recovery switch
    {
        { IsInEveryQuorum: false } =>
            $"Writes after entry {recovery.Best.CommitIndex} may be lost, because the missing members could form a "
            + "quorum on their own. If you have another member's directory, pass it too.",
        { Doubts.Count: > 0 } => "Acknowledged writes may be lost, so keep the old directories.",
        { Missing.Count: > 0 } =>
            "These members have every acknowledged write, unless these directories are old copies, or a missing "
            + "member has continued alone after a takeover or --force-new-cluster.",
        _ => "No acknowledged write is lost, unless these directories are old copies.",
    };
}
