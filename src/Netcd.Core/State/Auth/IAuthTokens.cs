namespace Netcd.Core.State.Auth;

/// <summary>
/// What clients get for a login and show with each request. <see cref="Assign"/>, <see cref="DropUser"/> and <see cref="DropAll"/> are
/// called by the apply loop, the rest by any thread.
/// </summary>
internal interface IAuthTokens
{
    /// <summary>Text that a login carries into the log, so that all members know the same token; may be empty.</summary>
    string NewSeed();

    /// <summary>Makes a login known to this member.</summary>
    /// <param name="user">Who logged in.</param>
    /// <param name="seed">Text from the log.</param>
    /// <param name="index">Index of the entry before the login's.</param>
    /// <returns>The token, or empty when <see cref="TryIssue"/> makes it.</returns>
    string Assign(string user, string seed, ulong index);

    /// <summary>Gives the token to the client, on the member that served the login.</summary>
    /// <param name="assigned">What <see cref="Assign"/> returned.</param>
    /// <param name="user">Who logged in.</param>
    /// <param name="view">The users against which the password was checked.</param>
    /// <param name="token">The token.</param>
    /// <returns>The error to answer, or none.</returns>
    Protocol.Errors.EtcdError TryIssue(string assigned, string user, AuthView view, out string token);

    /// <summary>Whom a token stands for.</summary>
    /// <param name="token">What the client sent.</param>
    /// <param name="view">The current users.</param>
    /// <param name="caller">The user and the revision that the token stands for.</param>
    bool TryFind(string token, AuthView view, out AuthCaller caller);

    /// <summary>Counts a token as in use until the result is disposed. The token can still be revoked.</summary>
    /// <returns>Null if the token is invalid, or if use does not extend its life.</returns>
    IDisposable? Hold(string token) => null;

    /// <summary>Index of the entry that makes the token known to a member; 0 when the token does not come from the log.</summary>
    ulong EntryOf(string token);

    /// <summary>Ends the tokens of a user, as far as they can be ended.</summary>
    void DropUser(string user);

    /// <summary>Ends all tokens, as far as they can be ended.</summary>
    void DropAll();
}
