using System.Runtime.CompilerServices;
using Netcd.Core.Bootstrap;
using Netcd.Server.Hosting;

namespace Netcd.Server.Startup.Parts;

/// <summary>One property of <see cref="MemberOptions"/> whose value the server decides.</summary>
/// <param name="Name">The name of the property.</param>
/// <param name="Source">The option that users set instead, or null if the server chooses the value itself.</param>
/// <param name="Read">Returns the value of the property in a form that can be compared.</param>
/// <param name="Apply">Returns the member's options with the value that follows from the server's options.</param>
internal sealed record MemberSetting(
    string Name,
    string? Source,
    Func<MemberOptions, object?> Read,
    Func<MemberOptions, EtcdOptions, MemberOptions> Apply)
{
    /// <summary>Declares a setting.</summary>
    /// <param name="read">Reads the property. Its text gives the setting its name.</param>
    /// <param name="apply">Sets the property. The first option that its text mentions is the source.</param>
    /// <param name="readText">Is filled in by the compiler.</param>
    /// <param name="applyText">Is filled in by the compiler.</param>
    public static MemberSetting Map(
        Func<MemberOptions, object?> read,
        Func<MemberOptions, EtcdOptions, MemberOptions> apply,
        [CallerArgumentExpression(nameof(read))] string readText = "",
        [CallerArgumentExpression(nameof(apply))] string applyText = "") =>
        new(PathAfter("m.", readText)!, PathAfter("o.", applyText), read, apply);

    private static string? PathAfter(string parameter, string expression) =>
        expression.Split([' ', '(', ')', ',', '\r', '\n'])
            .FirstOrDefault(word => word.StartsWith(parameter, StringComparison.Ordinal))?[parameter.Length..];
}
