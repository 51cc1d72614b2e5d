namespace Netcd.Server.Hosting;

/// <summary>Settings for HTTP on the client port.</summary>
public sealed record HttpOptions
{
    /// <summary>Whether to serve the JSON gateway.</summary>
    public bool EnableGateway { get; init; } = true;

    /// <summary>Whether to serve the web console at <c>/console</c>.</summary>
    public bool EnableConsole { get; init; } = true;

    /// <summary>Whether the console rejects all changes, regardless of the user's permissions.</summary>
    public bool IsConsoleReadOnly { get; init; }

    /// <summary>
    /// The origins of other websites whose pages may send requests, in sorted order. <c>*</c> allows all.
    /// </summary>
    public IReadOnlyList<string> Cors { get; init; } = [];

    /// <summary>
    /// The host names accepted in requests without TLS, in sorted order. <c>*</c> accepts all. With an empty list,
    /// programs may use any name, and browsers only an IP address, localhost, or the machine's or an advertised name.
    /// </summary>
    public IReadOnlyList<string> HostWhitelist { get; init; } = [];

    /// <inheritdoc/>
    public bool Equals(HttpOptions? other) => other is not null && EnableGateway == other.EnableGateway && EnableConsole == other.EnableConsole && IsConsoleReadOnly == other.IsConsoleReadOnly
        && Cors.SequenceEqual(other.Cors) && HostWhitelist.SequenceEqual(other.HostWhitelist);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(EnableGateway, Cors.Count, HostWhitelist.Count);
}
