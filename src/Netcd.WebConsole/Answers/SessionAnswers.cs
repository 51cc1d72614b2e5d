using System.Text.Json;
using Netcd.Diagnosis.Answers;

namespace Netcd.WebConsole.Answers;

/// <summary>Who looks at the console, and what they may do.</summary>
/// <param name="AuthEnabled">Whether the cluster asks for users.</param>
/// <param name="User">Who is signed in; null: nobody.</param>
/// <param name="NeedsLogin">Whether keys stay hidden until somebody signs in.</param>
/// <param name="ReadOnly">Whether this console refuses every change.</param>
/// <param name="CanWrite">Whether changes of at least some keys would be accepted.</param>
/// <param name="Server">Who answers.</param>
internal sealed record SessionAnswer(bool AuthEnabled, string? User, bool NeedsLogin, bool ReadOnly, bool CanWrite, ServerAnswer Server) : IAnswer
{
    /// <summary>The keys that the user's roles permit to write.</summary>
    public IReadOnlyList<RangeAnswer> Writable { get; init; } = [];

    /// <inheritdoc/>
    public void WriteTo(Utf8JsonWriter json) => json
        .Put("authEnabled", AuthEnabled)
        .Put("user", User)
        .Put("needsLogin", NeedsLogin)
        .Put("readOnly", ReadOnly)
        .Put("canWrite", CanWrite)
        .Put("writable", Writable)
        .Put("server", Server);
}

/// <summary>A range of keys.</summary>
/// <param name="Start">The first key.</param>
/// <param name="End">The key after the range, or null if it has no end.</param>
internal sealed record RangeAnswer(byte[] Start, byte[]? End) : IAnswer
{
    /// <inheritdoc/>
    public void WriteTo(Utf8JsonWriter json) => json.Put("start", Start).Put("end", End);
}

/// <summary>The server behind the console.</summary>
/// <param name="Version">Release of etcd that it stands for.</param>
/// <param name="Netcd">Release of netcd; null: another server.</param>
/// <param name="ClusterId">Hexadecimal.</param>
internal sealed record ServerAnswer(string Version, string? Netcd, string ClusterId) : IAnswer
{
    /// <inheritdoc/>
    public void WriteTo(Utf8JsonWriter json) => json.Put("version", Version).Put("netcd", Netcd).Put("clusterId", ClusterId);
}

/// <summary>A login.</summary>
/// <param name="Name">An etcd user.</param>
/// <param name="Password">The user's password.</param>
internal sealed record LoginRequest(string? Name, string? Password)
{
    /// <summary>Reads it.</summary>
    /// <exception cref="InvalidOperationException">It is of another form.</exception>
    public static LoginRequest Of(JsonElement json) => new(json.TextOf("name"), json.TextOf("password"));
}

/// <summary>A request that failed.</summary>
/// <param name="Error">What happened.</param>
/// <param name="Remedy">What to do.</param>
/// <param name="Code">Its kind, for programs.</param>
internal sealed record ErrorAnswer(string Error, string? Remedy, string Code) : IAnswer
{
    /// <inheritdoc/>
    public void WriteTo(Utf8JsonWriter json) => json.Put("error", Error).Put("remedy", Remedy).Put("code", Code);
}
