using Netcd.Core.State.Auth.Passwords;
using Netcd.Server.Options;

namespace Netcd.Server.Hosting;

/// <summary>Settings for authenticating clients.</summary>
public sealed record AuthOptions
{
    /// <summary>The default of <see cref="BcryptCost"/>.</summary>
    public const int DefaultBcryptCost = 10;

    /// <summary>
    /// The token type: <c>simple</c>, or <c>jwt</c> followed by its options, as for <c>--auth-token</c>.
    /// </summary>
    public string Token { get; init; } = "simple";

    /// <summary>How long a simple token stays valid after its last use.</summary>
    public TimeSpan TokenTtl { get; init; } = MemberDefaults.Values.SimpleTokenTtl;

    /// <summary>
    /// The bcrypt cost of new password hashes, from 4 to 31. For any other value, the server logs a warning and uses
    /// <see cref="DefaultBcryptCost"/>.
    /// </summary>
    public ulong BcryptCost { get; init; } = DefaultBcryptCost;

    /// <summary>
    /// Returns the password for the user root; null for none. With a password, a server whose cluster has
    /// authentication disabled sets it and enables authentication before it accepts clients. This is a function so that
    /// printing the options does not reveal the password.
    /// </summary>
    public Func<string>? RootPassword { get; init; }

    /// <summary>
    /// Whether <see cref="RootPassword"/> comes from a variable that etcd ignores, and that may be left over. It then
    /// applies only to a bootstrap, and an empty password stands for a secret that is missing.
    /// </summary>
    internal bool IsRootPasswordForBootstrap { get; init; }

    /// <summary>The bcrypt cost that the server uses.</summary>
    public int UsableBcryptCost => BcryptCost is >= Bcrypt.MinCost and <= Bcrypt.MaxCost ? (int)BcryptCost : DefaultBcryptCost;
}
