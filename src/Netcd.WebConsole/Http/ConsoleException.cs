namespace Netcd.WebConsole.Http;

/// <summary>A request that cannot be answered as asked.</summary>
/// <param name="status">Status of the response.</param>
/// <param name="code">Its kind, for programs.</param>
/// <param name="error">What happened.</param>
/// <param name="remedy">What to do; null: nothing is known to help.</param>
internal sealed class ConsoleException(int status, string code, string error, string? remedy = null) : Exception(error)
{
    /// <summary>Status of the response.</summary>
    public int Status { get; } = status;

    /// <summary>Its kind, for programs.</summary>
    public string Code { get; } = code;

    /// <summary>What to do; null: nothing is known to help.</summary>
    public string? Remedy { get; } = remedy;

    /// <summary>The request makes no sense.</summary>
    public static ConsoleException Invalid(string error, string remedy) => new(400, "invalid", error, remedy);

    /// <summary>There is nothing of that name.</summary>
    public static ConsoleException NotFound(string error, string? remedy = null) => new(404, "notFound", error, remedy);

    /// <summary>Nobody is signed in, or not any more.</summary>
    public static ConsoleException Unauthenticated(string error) => new(401, "unauthenticated", error, "Sign in with an etcd user.");

    /// <summary>Creates the error for data that no member can provide from its local state.</summary>
    internal static ConsoleException NeedsQuorum(string what) => new(
        503, "unavailable", $"{what} cannot be read without a leader.", "The overview shows the cause.");
}
