namespace Netcd.Core.State.Auth;

/// <summary>What a client has shown to say who it is. The default value is nothing.</summary>
/// <param name="Token">The token of its login, or null.</param>
/// <param name="CommonName">Common name of its verified certificate, when certificates identify users; else null.</param>
internal readonly record struct Credentials(string? Token, string? CommonName);
