using Netcd.Simulation.Runs;
using Netcd.TestSupport;

namespace Netcd.Simulation.Tests.Runs;

/// <summary>Seeds that once found something. What they meet shifts as the code changes, so each bug has a test of its own as well.</summary>
public sealed class KnownSeedsTests
{
    [ExtendedTheory]
    [InlineData("lease", 14, "a deposed leader went on ending leases")]
    [InlineData("network", 24, "a physical compaction failed when a snapshot replaced the database")]
    [InlineData("clock", 521860504, "a call to the leader waited for less than a millisecond again and again")]
    [InlineData("single-compact", 28, "a waiting renewal left the simulated thread")]
    [InlineData("crash", 72049887, "a member that stood still when it was told to stop stayed down")]
    [InlineData("members", 834053606, "a member that joined without a leader was not told who the members are")]
    [InlineData("members", 107725484, "a machine whose member was removed before it started went on trying")]
    [InlineData("members", 310000385, "a member that was away could not answer a leader that had joined meanwhile")]
    [InlineData("members", 310000118, "the same, for a new member")]
    [InlineData("members", 35531698, "a member that forwarded what a removed one had asked was told that it was removed itself")]
    [InlineData("alone", 1431480986, "a survivor forgot that the removal of the other voter was committed, and waited for it for ever")]
    [InlineData("alone", 394285043, "a removed member ended before the only voter left knew of it")]
    [InlineData("alone", 515460713, "a removed member with a longer log refused its vote to the only voter left")]
    [InlineData("elections", 35530726, "attempts of members to publish themselves filled the log faster than it was replicated")]
    [InlineData("everything", 333012512, "the log was cut beyond what raft knew to be applied, and an election looked there")]
    [InlineData("releases", 137, "a member that was away while its cluster rose stopped at each start")]
    [InlineData("releases", 188, "the storage version followed the log while it was replayed, and stayed at an older one")]
    [InlineData("lost-files", 7, "a log without snapshot marks ended the start without a reason")]
    [InlineData("releases", 1515470161, "without .snap files a crash in a downgrade to 3.5 led back to the beginning of the log")]
    [InlineData("lost-files", 1011587768, "the simulator took the databases of a majority and expected a repair")]
    [InlineData("lost-files", 440372650, "a young member whose database was lost took itself for one of etcd 2 and began an empty one")]
    [InlineData("wiped", 37, "a member that was wiped twice stopped as removed instead of rejoining")]
    [InlineData("locks", 193236062, "without any key, the hash depended on the progress of a compaction")]
    [InlineData("calm", 498, "a slow compaction was taken for a difference")]
    [InlineData("calm", 1908455446, "a checker compared members at different applied indexes")]
    [InlineData("disk-errors", 1002, "the simulator reported a false failure")]
    [InlineData("members", 834053823, "the simulator reported a false failure")]
    [InlineData("members", 834053958, "the simulator reported a false failure")]
    [InlineData("members", 1111541869, "the simulator reported a false failure")]
    [InlineData("wiped", 783473876, "the simulator reported a false failure")]
    [InlineData("lease", 783473932, "the simulator reported a false failure")]
    [InlineData("backup", 1537891700, "after a clock jump, a checker took an old copy for the repair of a lost file")]
    [InlineData("alone", 1846060949, "a cluster of two stopped for good after its leader removed itself")]
    [InlineData("damage", 8, "the leader took the proposals that make it trim its log for duplicates")]
    [InlineData("damage", 383, "a database that was compacted at its last revision was never confirmed")]
    [InlineData("damage", 1224, "a member that had just rejoined refused to start with a damaged, empty database")]
    [InlineData("damage", 750, "a member refused the snapshots that it needed to reach the one it had accepted")]
    [InlineData("damage", 2241, "the scrubber missed a flipped bit in the type of a WAL record")]
    [InlineData("damage", 2554, "a repairing member trimmed entries that were not in its WAL yet")]
    [InlineData("damage", 4082, "verify rejected a directory without a .snap file, from which the member starts")]
    [InlineData("damage", 695548486, "a member that was replaying its WAL claimed to have no peer to repair it")]
    [InlineData("windows", 1851366954, "a checker did not find a database that was being replaced")]
    [InlineData("sites", 1039632182, "a member that joined automatically exited if no peer reported its version")]
    [InlineData("wide-damage", 482931055, "two followers waited forever for a damaged leader to confirm their repair")]
    [InlineData("wide-damage", 92097805, "a checker expected a member to catch up although every snapshot was damaged")]
    [InlineData("releases", 482931069, "a checker overlooked an upgrade in a snapshot that was not applied yet")]
    [InlineData("greedy", 1001978384, "a modest client was refused because a greedy one was spread over two queues")]
    [InlineData("releases", 1232792036, "a purge that overlapped a stop deleted a WAL segment that was still needed")]
    [InlineData("snapshot-index", 1232792026, "snapshots that had arrived still counted toward the limit")]
    [InlineData("releases", 1232792095, "a checker expected an older member to inherit the version of a snapshot")]
    [InlineData("greedy", 1232792077, "a checker overlooked that one upload can fill most of a simulated queue")]
    [InlineData("availability", 1232792031, "a slow disk was not slow enough to be noticed before the verdict")]
    [InlineData("releases", 956287757, "a checker overlooked an upgrade that a snapshot had covered")]
    [InlineData("snapshot-index", 832106789, "a checker crashed while two members were restarting")]
    [InlineData("lost-files", 668694206, "a member without a cluster version started on an older WAL")]
    [InlineData("recovery", 668694206, "the choice of a replaced leader lowered the cluster version")]
    [InlineData("disk-errors", 668694236, "the simulator failed a write after it had ended all faults")]
    [InlineData("guards", 90443052, "a damaged length at the end of a WAL sector passed as a torn write")]
    [InlineData("wiped", 1512205387, "a wiped member voted, because its witness had not applied its first start")]
    [InlineData("availability", 1512205467, "equally slow simulated disks looked different by chance")]
    [InlineData("cold-damage", 1315491716, "a learner that lost its data before it had published reused its ID")]
    [InlineData("recovery", 1563295727, "a majority was incomplete because a database had not stored the bootstrap")]
    [InlineData("sites", 308921789, "a lost member stopped because the winner crashed after reporting its removal")]
    public void Seeds_that_failed_hold(string profile, int seed, string what)
    {
        RunResult result = new SimulationRun(new RunOptions(Profiles.Find(profile)!, seed)).Run();

        Assert.True(result.Held, $"{what}: {string.Join('\n', result.Violations)}");
    }
}
