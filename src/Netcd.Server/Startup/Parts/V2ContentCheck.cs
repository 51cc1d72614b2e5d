using Netcd.Core.Bootstrap;
using Netcd.Core.State.V2;

namespace Netcd.Server.Startup.Parts;

/// <summary>Implements <c>--v2-deprecation</c>, whose later stages refuse a data directory that has v2 keys.</summary>
internal static class V2ContentCheck
{
    private const string KeysOfClients = "/1";

    /// <summary>Checks the store for v2 keys.</summary>
    /// <param name="stage">The stage.</param>
    /// <param name="store">The v2 store as it was loaded.</param>
    /// <exception cref="BootstrapException">The stage does not allow the keys in the store.</exception>
    public static void Check(string stage, V2Store store)
    {
        bool isChecked = stage is "write-only" or "write-only-drop-data" or "gone";
        if (isChecked && store.View.Get(KeysOfClients, recursive: false, now: 0).Event?.Node is { Nodes.Count: > 0 })
        {
            throw new BootstrapException($"detected disallowed custom content in v2store for stage --v2-deprecation={stage}");
        }
    }
}
