using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Flags;
using Netcd.Etcdctl.Past;
using Netcd.Primitives;
using Netcd.Restoring.Kubernetes;

namespace Netcd.Etcdctl.Undo;

/// <summary>What the user has asked <c>undelete</c> for.</summary>
/// <param name="Invocation">The command line.</param>
/// <param name="Selection">The keys.</param>
/// <param name="Since">The start of the mishap, or null if the command is to find it.</param>
/// <param name="Backup">The backup, or null.</param>
/// <param name="Tool">The start of a suggested command, with the connection flags and a final space.</param>
internal sealed record UndoRequest(
    Invocation Invocation, KeySelection Selection, SinceArgument? Since, BackupPast? Backup, string Tool)
{
    public FlagValues Flags => Invocation.Flags;

    public bool IsDryRun => Flags.Bool("dry-run");

    public bool Overwrites => Flags.Bool("overwrite");

    /// <summary>A key that is named by itself is restored even if its lease is gone.</summary>
    public bool IncludesExpired => Flags.Bool("include-expired") || !Selection.IsPrefix || Selection.Object is not null;

    /// <summary>The one revision that is undone, or 0.</summary>
    public long Revision => Flags.Int64("rev");

    /// <summary>Whether a namespace or an object is selected, which returns to one moment as a whole.</summary>
    public bool IsNamed => Selection.Root is not null;

    /// <summary>Returns the same command on a line of its own.</summary>
    /// <param name="since">The start of the mishap, or 0 to leave it as it was given.</param>
    /// <param name="overwrites">Whether to add <c>--overwrite</c>.</param>
    public string Command(long since = 0, bool overwrites = false) => Line(
    [
        .. Given("prefix", KeySelection.NamespaceFlag.Name, KeySelection.ObjectFlag.Name, "include-expired", "rev"),
        .. since > 0 && Revision == 0 ? [$"--since={since}"] : Given("since"),
        .. overwrites || Overwrites ? ["--overwrite"] : (string[])[],
        .. Invocation.Arguments.Select(static key => ShellText.Positional(ArgumentBytes.Encode(key))),
    ]);

    /// <summary>Returns the command that restores another object, on a line of its own.</summary>
    public string CommandFor(KubernetesRoot root, ObjectPath path) => Line(
    [
        .. path.Namespace.Length > 0 ? [$"--k8s-namespace={ShellText.Quote(path.Namespace)}"] : (string[])[],
        $"--k8s-object={ShellText.Quote(ObjectName.Of(path).ToString())}",
        .. root.Prefix == KubernetesRoot.Default.Prefix ? (string[])[] : [ShellText.Positional(root.Prefix.Span)],
    ]);

    private string Line(string[] words) =>
        $"\n  {Tool}undelete {string.Join(' ', Given([.. BackupPast.Flags.Select(static f => f.Name)]).Concat(words))}";

    private IEnumerable<string> Given(params string[] names) =>
        from name in names
        where Flags.IsSet(name)
        select Flags.Find(name)!.Kind == FlagKind.Bool && Flags.Bool(name)
            ? $"--{name}"
            : $"--{name}={ShellText.Quote(Flags.Text(name))}";
}
