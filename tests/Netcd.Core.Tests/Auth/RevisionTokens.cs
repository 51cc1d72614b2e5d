using Netcd.Core.State.Auth;
using Netcd.Protocol.Errors;

namespace Netcd.Core.Tests.Auth;

/// <summary>Tokens of the form "USER REVISION". Like a JWT, one can be newer than the member that reads it.</summary>
internal sealed class RevisionTokens : IAuthTokens
{
    public string NewSeed() => "";

    public string Assign(string user, string seed, ulong index) => "";

    public EtcdError TryIssue(string assigned, string user, AuthView view, out string token)
    {
        token = $"{user} {view.Revision}";
        return EtcdError.None;
    }

    public bool TryFind(string token, AuthView view, out AuthCaller caller)
    {
        string[] words = token.Split(' ');
        caller = new AuthCaller(words[0], ulong.Parse(words[1]));
        return true;
    }

    public ulong EntryOf(string token) => 0;

    public void DropUser(string user)
    {
    }

    public void DropAll()
    {
    }
}
