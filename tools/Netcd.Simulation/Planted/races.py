"""The races that tools/Netcd.Stress must catch. Each has a name, a pattern for its failure, a command and edits."""

from planting import Bug

WORLD, CORE = "Netcd.Server/World/", "Netcd.Core/"

RACES: list[Bug] = [
    # A scheduled turn misses the write before a wake-up. This reverts one half of commit b412ebb8.
    (
        "pool-wake-not-fenced",
        "a turn that sees the last write",
        "scenarios loops",
        [(WORLD + "PoolLoop.cs", "Interlocked.MemoryBarrier();", "if (!$BUG) Interlocked.MemoryBarrier();")],
    ),
    # A turn looks for work before it can be woken again. This reverts the other half.
    (
        "tool-turn-not-fenced",
        "a turn that sees the last write",
        "scenarios tool-loops",
        [
            (
                "Netcd.CommandLine/Offline/ToolWorld.cs",
                "Interlocked.Exchange(ref _isAwake, 0);",
                "if ($BUG) Volatile.Write(ref _isAwake, 0); else Interlocked.Exchange(ref _isAwake, 0);",
            )
        ],
    ),
    # A commit wakes the apply loop during its construction. This reverts commit 8dbd5e35.
    (
        "apply-loop-runs-early",
        "NullReferenceException",
        "scenarios startup",
        [(CORE + "Replication/Apply/ApplyLoop.cs", "if (!_isStarted)", "if (!_isStarted && !$BUG)")],
    ),
    # A sole voter campaigns before Raft knows that its membership is applied, and so waits for the election timeout.
    (
        "campaign-before-applied",
        "the member to start",
        "scenarios startup",
        [
            (
                CORE + "Replication/Consensus/RaftLoop.Turn.cs",
                "TakeApplied();\n            command",
                "if (!$BUG) TakeApplied(); command",
            )
        ],
    ),
    # A loop that is stopped at the end of a turn never reports its end.
    (
        "pool-stop-missed",
        "a loop to stop",
        "scenarios loops",
        [(WORLD + "PoolLoop.cs", "else if (_stopRequested &&", "else if (!$BUG && _stopRequested &&")],
    ),
    # A reader descends into a leaf that has just been split.
    (
        "index-parent-not-checked",
        "has a wrong",
        "scenarios index",
        [
            (
                CORE + "State/Mvcc/Index/KeyIndex.cs",
                "!branch.Version.IsUnchanged(version))",
                "(!$BUG && !branch.Version.IsUnchanged(version)))",
            )
        ],
    ),
    # A scan counts keys again that a merge has moved.
    (
        "index-merge-not-noticed",
        "has a wrong count",
        "scenarios index",
        [
            (
                CORE + "State/Mvcc/Index/SubtreeSkipping.cs",
                "int end = isAligned ?",
                "int end = isAligned || ($BUG && branch.Child(0) is IndexLeaf) ?",
            )
        ],
    ),
    # A request arrives while the only worker has decided to leave, but still counts.
    (
        "gate-worker-leaves-late",
        "a request that has room",
        "scenarios gate",
        [
            (CORE + "Runtime/Scheduling/FairGate.cs", "_workers--;", "_workers -= $BUG ? 0 : 1;"),
            (
                CORE + "Runtime/Scheduling/FairGate.cs",
                "Run(waiter);\n            }\n        }",
                "Run(waiter);\n            }\n        }\n lock (_lock)\n { _workers -= $BUG ? 1 : 0; }",
            ),
        ],
    ),
    # A caller that arrives during a commit is completed by that commit, which does not contain its writes.
    (
        "commit-completes-early",
        r"BackendRequests\._commits is shared",
        "lockset",
        [
            (
                CORE + "State/Backend/BackendRequests.cs",
                "_commits = [];\n            return",
                "if (!$BUG || commits.Count > 0) _commits = [];\n            return",
            )
        ],
    ),
    # A slice clears the flag of a job that the loop has not seen yet, so that job never becomes due.
    (
        "job-due-before-taken",
        "(Compact|Defragment) on .* never answered",
        "sweep Backend/BackendJobs.cs",
        [
            (CORE + "State/Backend/BackendJobs.cs", "            SetDue();", "            if (!$BUG) SetDue();"),
            (
                CORE + "State/Backend/BackendJobs.cs",
                "=> _added.Enqueue((job, isFirst));",
                "{ _added.Enqueue((job, isFirst)); if ($BUG) SetDue(); }",
            ),
        ],
    ),
    # The watch loop is woken before a lagging watcher is in its queue.
    (
        "watch-woken-early",
        "writes and their events",
        "scenarios watch",
        [
            (CORE + "State/Watch/WatchHub.cs", "bool isSynced;", "bool isSynced; if ($BUG) _loop.Wake();"),
            (CORE + "State/Watch/WatchHub.cs", "if (!isSynced)", "if (!isSynced && !$BUG)"),
        ],
    ),
    # A watcher becomes synced without the revisions that arrived during its last scan.
    (
        "watch-joins-after-gap",
        "writes and their events|missed or repeated",
        "scenarios watch",
        [
            (CORE + "State/Watch/WatchCatchUp.cs", "private long _rounds = -1;", "private long _rounds = -1, _newest;"),
            (CORE + "State/Watch/WatchCatchUp.cs", "newest = table.Revision;", "_newest = newest = table.Revision;"),
            (
                CORE + "State/Watch/WatchCatchUp.cs",
                "if (watcher.Next <= table.Revision)",
                "if (watcher.Next <= ($BUG ? _newest : table.Revision))",
            ),
        ],
    ),
]
