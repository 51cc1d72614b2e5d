using Netcd.Storage.Disk;

namespace Netcd.Core.Bootstrap;

/// <summary>Remembers in <c>member/restored</c> that a member's data was created by a restore.</summary>
internal static class RestoreMark
{
    /// <summary>Returns whether the data was restored.</summary>
    /// <remarks>
    /// The restore of either etcdutl leaves a Raft snapshot that covers only the initial members. The file is needed
    /// because the next snapshot replaces that evidence.
    /// </remarks>
    public static bool IsRestored(IDisk disk, StartFacts facts) => FileIn(disk, facts).Read().Length > 0
        || (facts is { Log: { Start: { Term: StoredBootstrap.Term, Index: > 0 } } log, HasLegacyKeys: false }
            && StoredBootstrap.Read(StoredBootstrap.FileIn(disk, facts.Options.DataDirectory), log.Owner)
                is not { BeganEmpty: true });

    /// <summary>Returns <see cref="IsRestored"/>, and records it at the first start on restored data.</summary>
    public static bool Update(IDisk disk, StartFacts facts)
    {
        bool isRestored = IsRestored(disk, facts);
        if (isRestored && FileIn(disk, facts) is var file && file.Read().Length == 0)
        {
            file.Write(["this member was created by a restore"]);
        }

        return isRestored;
    }

    private static SideFile FileIn(IDisk disk, StartFacts facts) => new(disk, facts.Options.DataDirectory, "restored");
}
