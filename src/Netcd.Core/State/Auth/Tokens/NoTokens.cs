using Netcd.Protocol.Errors;

namespace Netcd.Core.State.Auth.Tokens;

/// <summary><c>--auth-token=''</c>: nobody can log in, only certificates identify users.</summary>
internal sealed class NoTokens : IAuthTokens
{
    /// <inheritdoc/>
    public string NewSeed() => "";

    /// <inheritdoc/>
    public string Assign(string user, string seed, ulong index) => "";

    /// <inheritdoc/>
    public EtcdError TryIssue(string assigned, string user, AuthView view, out string token)
    {
        token = "";
        return EtcdError.AuthFailed;
    }

    /// <inheritdoc/>
    public bool TryFind(string token, AuthView view, out AuthCaller caller)
    {
        caller = default;
        return false;
    }

    /// <inheritdoc/>
    public ulong EntryOf(string token) => 0;

    /// <inheritdoc/>
    public void DropUser(string user)
    {
    }

    /// <inheritdoc/>
    public void DropAll()
    {
    }
}
