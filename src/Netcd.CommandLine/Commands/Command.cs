using Netcd.CommandLine.Flags;

namespace Netcd.CommandLine.Commands;

/// <summary>A command of a tool, or a group of commands.</summary>
/// <typeparam name="TContext">What the tool gives to its commands.</typeparam>
internal sealed record Command<TContext>
{
    /// <summary>Its name and the form of its arguments, as <c>get [options] &lt;key&gt;</c>.</summary>
    public required string Usage { get; init; }

    /// <summary>One line for lists of commands.</summary>
    public required string Summary { get; init; }

    /// <summary>More for its own help; empty: nothing.</summary>
    public string Description { get; init; } = "";

    /// <summary>Command lines that its help shows before the list of commands, each with its purpose.</summary>
    internal IReadOnlyList<(string Line, string Purpose)> Examples { get; init; } = [];

    /// <summary>
    /// Returns what to use instead of a subcommand or a <c>--flag</c> that users know from other tools, or null. It
    /// takes the place of suggestions by spelling, which can have the opposite meaning.
    /// </summary>
    internal Func<string, string?> Hint { get; init; } = static _ => null;

    /// <summary>Its own flags.</summary>
    public IReadOnlyList<Flag> Flags { get; init; } = [];

    /// <summary>Flags of it and of all commands under it.</summary>
    public IReadOnlyList<Flag> SharedFlags { get; init; } = [];

    /// <summary>Commands under it.</summary>
    public IReadOnlyList<Command<TContext>> Commands { get; init; } = [];

    /// <summary>Does it, and returns the exit code; null for a group.</summary>
    public Func<TContext, Invocation, Task<int>>? Run { get; init; }

    /// <summary>Left out of lists of commands.</summary>
    public bool IsHidden { get; init; }

    /// <summary>Is not meant by the beginning of its name: for commands that etcd's tool does not have, so that shortened names mean there and here the same.</summary>
    public bool NeedsFullName { get; init; }

    /// <summary>Passes all words on as they are, flags included.</summary>
    public bool TakesRawWords { get; init; }

    /// <summary>
    /// Whether its arguments, its own flags and those of its subcommands may hold bytes that are not UTF-8. The command
    /// must then read keys and values with <see cref="ArgumentBytes.Encode"/>. Other commands refuse such bytes.
    /// </summary>
    public bool TakesBytes { get; init; }

    /// <summary>The exit code for general failures. A command sets it if it uses code 1 for a result.</summary>
    public int ErrorCode { get; init; } = ExitCode.Error;

    /// <summary>Refuses arguments.</summary>
    public bool TakesNoArguments { get; init; }

    /// <summary>
    /// The number of arguments after which <see cref="SurplusArguments"/> judges the rest. The default is for commands
    /// that use or refuse every argument themselves.
    /// </summary>
    public int UsedArguments { get; init; } = int.MaxValue;

    /// <summary>For the tool itself: whether its commands follow the rules of etcdctl's v2 mode for flags.</summary>
    public bool HasClassicFlags { get; init; }

    /// <summary>First word of <see cref="Usage"/>.</summary>
    public string Name => Usage.Split(' ')[0];
}
