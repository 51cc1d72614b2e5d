namespace Netcd.Guides.Tests.Pages;

/// <summary>A fence of a page, or a comment that asks for something by itself.</summary>
/// <param name="Kind">Word behind the fence: <c>sh</c>, <c>console</c>; <c>Ctrl-C</c> and <c>after</c> for those comments.</param>
/// <param name="Section">Anchor of the heading that it stands under.</param>
/// <param name="Line">Line in the page, from 1.</param>
/// <param name="Note">The comment above the fence, empty for none.</param>
/// <param name="Steps">What is typed, with what is answered.</param>
internal sealed record Block(string Kind, string Section, int Line, string Note, IReadOnlyList<Step> Steps)
{
    /// <summary>The comment, and the kind of its block, after which a page continues in a new shell.</summary>
    public const string NewMachine = "new machine";

    /// <summary>Name of the window that it is typed in or ends; null for the main one.</summary>
    public string? Terminal => Note.StartsWith("terminal ", StringComparison.Ordinal) ? Note["terminal ".Length..] : Kind == "Ctrl-C" ? Note : null;

    /// <summary>Why it is left out; null when it is run.</summary>
    public string? NotRun => Note.StartsWith("not run:", StringComparison.Ordinal) ? Note["not run:".Length..].Trim() : null;
}
