namespace Netcd.Core.Bootstrap;

/// <summary>The member cannot start; the message says what is wrong and what to do. Nothing was changed.</summary>
public class BootstrapException(string message) : Exception(message)
{
    /// <summary>The name of the start guard, if a procedure has found its evidence on the way.</summary>
    internal string? Guard { get; init; }

    /// <summary>Whether the member has forgotten something, such as entries that its other files know about.</summary>
    internal bool IsOfLoss { get; init; }

    internal static BootstrapException? If(bool condition, string message, bool isOfLoss = false) =>
        condition ? new(message) { IsOfLoss = isOfLoss } : null;
}
