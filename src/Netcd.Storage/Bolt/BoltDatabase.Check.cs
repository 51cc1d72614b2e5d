using Netcd.Storage.Bolt.Checking;
using Netcd.Storage.Bolt.Paging;
using Netcd.Storage.Bolt.Space;

namespace Netcd.Storage.Bolt;

/// <summary>Consistency check of the whole file.</summary>
internal sealed partial class BoltDatabase
{
    /// <summary>
    /// Checks the last commit: every page must be free or used exactly once, keys must be sorted and within their
    /// parent's bounds, and elements must be inside their pages. Free pages are not checked in a read-only file without
    /// a stored freelist. This reads the whole file and must not run during a commit.
    /// </summary>
    /// <returns>Up to 1000 problems, or an empty list if the file is intact.</returns>
    public IReadOnlyList<string> Check()
    {
        Snapshot snapshot = AcquireCurrent();
        try
        {
            PageBitmap? free = null;
            if (_space is not null)
            {
                free = new PageBitmap();
                _space.CopyTo(free);
            }
            else if (snapshot.Meta.FreelistPage != PageLayout.NoFreelist)
            {
                free = FreelistPage.Read(snapshot);
            }

            return new TreeCheck(snapshot, free).Run();
        }
        finally
        {
            snapshot.Release();
        }
    }
}
