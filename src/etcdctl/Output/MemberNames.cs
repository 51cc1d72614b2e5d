using Netcd.Primitives.GoText;

namespace Netcd.Etcdctl.Output;

/// <summary>The messages about names that the member commands of both APIs share.</summary>
internal static class MemberNames
{
    /// <summary>Refuses a second member with a name, because the two would merge in the initial cluster.</summary>
    public static string InUse(string id, string name) =>
        $"member {id} already has the name {GoQuote.Quote(name)}, so the new member could not start. Nothing was "
        + "changed. Choose another name, or remove or replace that member";
}
