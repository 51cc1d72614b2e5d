namespace Netcd.Core.State.Mvcc;

/// <summary>Acquires states for timers, which can outlive the store.</summary>
internal static class MvccViews
{
    /// <summary>Acquires the newest state, or returns null if the store is closed.</summary>
    public static MvccView? TryAcquireView(this MvccStore store)
    {
        try
        {
            return store.AcquireView();
        }
        catch (ObjectDisposedException)
        {
            return null;
        }
    }
}
