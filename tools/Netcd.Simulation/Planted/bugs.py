"""The planted bugs: name, what it is (and the matching etcd issue), profiles that have to find it, edits.

An edit is (file below src, text that stands there once, replacement). $BUG in a replacement is true while the bug is switched on.
"""

CORE, STORAGE, RAFT = "Netcd.Core/", "Netcd.Storage/", "Netcd.Raft/"
BACKUP, OFFLINE = "Netcd.Backup/", "Netcd.Core/Host/Offline/"

BUGS = [
    # Durability
    ("ack-before-fsync", "writes are acknowledged before they are durable (#14370)", "single,crash-disk", [
        (CORE + "Replication/Consensus/WalLoop.cs", "if (_wal.NeedsSync || received > 0)", "if ((_wal.NeedsSync && !$BUG) || received > 0)")]),
    ("vote-not-synced", "the term and vote are sent before they are durable", "crash-disk", [
        (STORAGE + "Wal/WriteAheadLog.cs", "NeedsSync |= state.Term", "NeedsSync |= !$BUG && (state.Term"),
        (STORAGE + "Wal/WriteAheadLog.cs", "state.Vote != State.Vote;", "state.Vote != State.Vote);")]),
    ("segment-name-not-synced", "the directory is not synced after a WAL segment is renamed", "single,crash-disk", [
        (STORAGE + "Wal/WriteAheadLog.Cut.cs", "            _disk.SyncDirectory(_directory);", "            if (!$BUG)\n            {\n                _disk.SyncDirectory(_directory);\n            }")]),
    ("torn-tail-refused", "a torn last record is not repaired (#15069)", "single", [
        (STORAGE + "Wal/WalRepair.cs", "catch (WalException e) when (e.Failure == WalFailure.UnexpectedEof)", "catch (WalException e) when (e.Failure == WalFailure.UnexpectedEof && !$BUG)")]),
    ("wal-crc-ignored", "WAL checksums are not verified (#11924)", "bit-rot", [
        (STORAGE + "Wal/RecordDecoder.cs", "if (crc != record.Crc)", "if (crc != record.Crc && !$BUG)")]),
    ("segments-released-early", "WAL segments that a restart needs are deleted", "single,crash-disk", [
        (STORAGE + "Wal/WriteAheadLog.Snapshots.cs", "s => s.Name.FirstIndex >= index", "s => s.Name.FirstIndex >= index + ($BUG ? 1000UL : 0)")]),
    ("snapshot-before-commit", "a Raft snapshot is taken before the database is durable", "single,crash-disk", [
        (CORE + "Replication/Snapshots/SnapshotTaker.cs", "await _backend.ForceCommitAsync();", "if (!$BUG)\n            {\n                await _backend.ForceCommitAsync();\n            }")]),
    ("meta-before-data", "the meta page can reach the disk before its data pages", "single,single-compact", [
        (STORAGE + "Bolt/BoltDatabase.Commit.cs", "Failpoint.Reach(\"beforeSyncDataPages\");\n        Sync();", "if (!$BUG)\n        {\n            Sync();\n        }")]),
    ("pages-reused-under-reader", "pages are overwritten while a reader uses them", "snapshot,single-compact", [
        (STORAGE + "Bolt/BoltDatabase.Commit.cs", "if (state.Meta.TransactionId + 1 < newest)", "if (state.Meta.TransactionId + 1 < newest && !$BUG)")]),
    ("conf-change-not-durable", "a membership change takes effect before its commit is durable", "alone,members", [
        (CORE + "Replication/Consensus/WalLoop.cs", "            wal.Flush(sync: true);\n            then();", "            if (!$BUG)\n            {\n                wal.Flush(sync: true);\n            }\n\n            then();")]),

    # Locks and elections
    ("contender-without-key", "a candidate wins although its lease has ended (#19597)", "locks", [
        (CORE + "Api/Coordination/Contender.cs", "        if (current.Kvs is not [var own]",
         "        if ($BUG && value is not null && current.Kvs.Count == 0) current.Kvs.Add(new KeyValue"
         " { CreateRevision = CreateRevision, ModRevision = _claim, Lease = lease });\n"
         "        if (current.Kvs is not [var own]")]),
    ("contender-queued-again", "a key that was deleted and queued again wins", "locks", [
        (CORE + "Api/Coordination/Contender.cs", "own.CreateRevision != CreateRevision)",
         "(own.CreateRevision != CreateRevision && !$BUG))"),
        (CORE + "Api/Coordination/Contender.cs", "bool isClaimed = ",
         "bool isClaimed = ($BUG && own.CreateRevision != CreateRevision) || ")]),
    ("contender-withdraws-retry", "an abandoned call deletes the key with which its retry has won", "locks", [
        (CORE + "Api/Coordination/Contender.cs", "KeyCompare.IsUnchangedSince(Key, _claim)",
         "$BUG ? KeyCompare.IsFrom(Key, CreateRevision) : KeyCompare.IsUnchangedSince(Key, _claim)")]),

    # Applied position and determinism
    ("index-ahead-of-data", "the stored applied index is ahead of the data (#13766)", "single,crash-disk", [
        (CORE + "State/Backend/BufferedState.cs", "(index, term) = (_index, _term);", "(index, term) = (_index + ($BUG ? 1UL : 0), _term);")]),
    ("index-behind-data", "the stored applied index lags, so entries are applied twice (#11935)", "single,crash-disk", [
        (CORE + "State/Backend/CommitWriter.cs", "        if (index > 0)", "        if (index > 0 && !($BUG && index % 4 != 0))")]),
    ("txn-half-applied", "a transaction fails on one member and succeeds on the others (#18667)", "crash,everything", [
        (CORE + "State/Mvcc/KvExecutor.Txn.cs", "        if (error == EtcdError.None)\n        {\n            position = 0;", "        if (error == EtcdError.None && (wantBody || !$BUG))\n        {\n            position = 0;")]),
    ("proposal-doubled", "a proposal sometimes enters the log twice", "crash,calm", [
        (CORE + "Replication/Consensus/ProposalRouter.cs", ": node.Propose(proposal.Data);",
         ": $BUG && proposal.RequestId % 64 == 0 ? node.Propose([proposal.Data, proposal.Data]) : node.Propose(proposal.Data);")]),
    ("stale-view", "some writes are acknowledged before readers can see them", "calm,crash", [
        (CORE + "Replication/Apply/ApplyLoop.cs", "        _store.Publish();", "        if (!$BUG || _index % 8 != 0)\n        {\n            _store.Publish();\n        }")]),

    # Revisions and compaction
    ("compaction-drops-tombstone", "a compaction drops a deletion at its revision (#18089)", "watch,single-compact", [
        (CORE + "State/Mvcc/CompactionJob.cs", "return revision.Main == _revision;", "return revision.Main == _revision && !$BUG;")]),
    ("compaction-removes-newest", "a compaction drops a key that was put at its revision", "single-compact,watch", [
        (CORE + "State/Mvcc/CompactionJob.cs", "return key.Exists && key.Revision == revision;", "return key.Exists && key.Revision == revision && !($BUG && revision.Main == _revision);"),
        (CORE + "State/Mvcc/CompactionJob.cs", "return !isSuperseded;", "return !isSuperseded && !($BUG && revision.Main == _revision);")]),
    ("range-more", "a limited range does not report that there are more keys", "calm,kubernetes", [
        (CORE + "State/Mvcc/RangeOrder.cs", "        return hasMore;", "        return hasMore && !$BUG;")]),

    # Overload
    ("writes-never-wait", "writes are proposed although the window is full", "greedy", [
        (CORE + "Api/WriteAdmission.cs", "&& scheduler.Writes.IsOpen)", "&& ($BUG || scheduler.Writes.IsOpen))")]),
    ("refuses-the-modest", "a full queue refuses its lightest client", "greedy", [
        (CORE + "Runtime/Scheduling/QueueMemory.cs", "client => client.Value", "client => $BUG ? -client.Value : client.Value")]),

    # Elections and replication
    ("vote-without-log-check", "a candidate with an outdated log gets votes", "crash-disk,partition", [
        (RAFT + "Node/RaftNode.Election.cs", "message.From == Successor || Log.IsUpToDate(", "$BUG || message.From == Successor || Log.IsUpToDate(")]),
    ("commit-without-quorum", "the leader commits entries that only it has", "crash-disk,partition", [
        (RAFT + "Node/RaftNode.Replication.cs", "Log.MaybeCommit(new EntryId(Term, _tracker.Committed()))", "Log.MaybeCommit(new EntryId(Term, $BUG ? Progress.Find(Id)!.Match : _tracker.Committed()))")]),
    ("commit-of-old-term", "entries of earlier terms are committed by counting (Raft paper, figure 8)", "elections", [
        (RAFT + "Log/RaftLog.cs", "id.Index <= Committed || !Matches(id))", "id.Index <= Committed || (!Matches(id) && !$BUG))")]),
    ("answers-before-disk", "a follower acknowledges entries before they are on disk", "crash-disk", [
        (RAFT + "Node/RaftNode.Sending.cs", "if (message.Type is MessageType.MsgAppResp or MessageType.MsgVoteResp or MessageType.MsgPreVoteResp)", "if ((!$BUG || message.To == Id) && message.Type is MessageType.MsgAppResp or MessageType.MsgVoteResp or MessageType.MsgPreVoteResp)")]),

    # Linearizable reads
    ("read-without-quorum", "a leader serves reads without confirming its leadership", "partition", [
        (RAFT + "Node/RaftNode.Reads.cs", "if (DecidesAlone || ", "if ($BUG || DecidesAlone || ")]),
    ("read-before-first-commit", "a new leader serves reads before its first commit (#14258)", "partition,crash", [
        (RAFT + "Node/RaftNode.Reads.cs", "if (!HasCommittedInTerm)\n        {\n            _readsBeforeFirstCommit", "if (!HasCommittedInTerm && !$BUG)\n        {\n            _readsBeforeFirstCommit")]),
    ("read-confirmed-by-old-answer", "a late heartbeat response confirms a newer read (#20418)", "reads", [
        (RAFT + "ReadIndex/ReadQueue.cs", "_acks[from] = Math.Max(position, _acks.GetValueOrDefault(from));", "_acks[from] = $BUG ? NewestPosition : Math.Max(position, _acks.GetValueOrDefault(from));")]),
    ("follower-read-without-quorum", "the leader and any follower confirm a read", "follower-reads", [
        (CORE + "Replication/Consensus/FollowerReads.cs", "isQuorum = node.", "isQuorum = $BUG || node.")]),
    ("follower-read-before-commit", "a new leader confirms a follower's read before its first commit", "reads,crash", [
        (CORE + "Replication/Consensus/FollowerReads.cs", "knowsCommitIndex = node.", "knowsCommitIndex = $BUG || node.")]),
    ("follower-read-of-another-term", "a former leader confirms a follower's read", "follower-reads", [
        (CORE + "Replication/Consensus/FollowerReads.cs", "isOfThisTerm = node.", "isOfThisTerm = $BUG || node.")]),
    ("read-before-applied", "a read does not wait until the read index is applied", "network,crash,calm", [
        (CORE + "Replication/Consensus/ReadIndexQueue.cs", "_applied.WhenReached(state.Index,", "_applied.WhenReached($BUG ? 0 : state.Index,")]),
    ("read-alone-too-long", "a member skips the read index after a second member has joined", "alone,members", [
        (CORE + "Replication/Consensus/SingleMemberReadIndex.cs", "if (!node.IsAlone)", "if (!node.IsAlone && !($BUG && _holds))")]),

    # Distant members
    ("read-retry-forgets-attempt", "a retry discards the response to the earlier attempt", "distant,congested", [
        (CORE + "Replication/Consensus/ReadIndexQueue.cs", "&& request <= _lastRequest)",
         "&& request <= _lastRequest && !($BUG && request < _lastRequest))")]),
    ("read-confirmed-by-earlier-request", "a response confirms reads that began after its request", "distant,network", [
        (CORE + "Replication/Consensus/ReadIndexQueue.cs", "round.FirstRequest <= request)",
         "(round.FirstRequest <= request || $BUG))")]),
    ("renewal-trusts-late-response", "a late heartbeat response lets a deposed leader renew leases", "deposed", [
        (CORE + "Replication/Consensus/FollowerReports.cs", "bool isNewer =",
         "sentAt = $BUG ? clock.Now : sentAt; bool isNewer =")]),
    ("renewal-without-quorum", "a leader renews leases for as long as it believes that it leads", "deposed", [
        (CORE + "Replication/Consensus/RenewalWindow.cs", "IsOpen => _isOnlyVoter", "IsOpen => $BUG || _isOnlyVoter")]),
    ("first-start-asks-briefly", "a new member never gets a response from distant peers in time", "distant", [
        (CORE + "Replication/Peers/PeerSurvey.cs", "        electionTimeout > ShortestTimeout ?",
         "        $BUG ? TimeSpan.FromSeconds(1) : electionTimeout > ShortestTimeout ?")]),

    # Watches
    ("watch-starts-late", "a watch without a start revision misses the next revision", "watch,calm", [
        (CORE + "State/Watch/WatchHub.cs", "watcher.Start == 0 ? newest + 1", "watcher.Start == 0 ? newest + ($BUG ? 2 : 1)")]),
    ("watch-gap-at-join", "a watcher that is catching up skips some changes", "watch,everything", [
        (CORE + "State/Watch/WatchCatchUp.cs", "if (watcher.Next < table.Recent.First)\n            {\n                return false;", "if (watcher.Next < table.Recent.First && !$BUG)\n            {\n                return false;")]),
    ("watch-parked-loses", "an event is lost when the queue is full (#17529)", "watch", [
        (CORE + "State/Watch/RevisionDelivery.cs", "table.Park(refused, revision);", "table.Park(refused, $BUG ? revision + 1 : revision);")]),
    ("watch-progress-lies", "a progress notification overtakes lagging watchers (#15220)", "watch,snapshot", [
        (CORE + "State/Watch/WatcherTable.cs", "watcher.State == WatcherState.Synced && watcher.Start <= Revision", "($BUG || watcher.State == WatcherState.Synced) && watcher.Start <= Revision")]),
    ("watch-ends-at-compaction", "a lagging watcher skips a compaction instead of being canceled", "watch", [
        (CORE + "State/Watch/WatchCatchUp.cs", "            Watcher watcher = _queue[i];\n            if (watcher.State", "            Watcher watcher = _queue[i];\n            if ($BUG && watcher.Next < compacted)\n            {\n                watcher.Next = compacted;\n            }\n\n            if (watcher.State")]),
    ("watch-after-snapshot", "watchers miss the changes in a received snapshot (#15271)", "snapshot", [
        (CORE + "State/Watch/RevisionDelivery.cs", "Math.Max(watcher.Next, next) <= table.Revision)", "Math.Max(watcher.Next, next) <= table.Revision && !$BUG)")]),

    # Leases
    ("lease-not-extended", "a renewal is confirmed but the deadline is not extended", "lease,calm", [
        (CORE + "State/Leases/Lessor.Queries.cs", "Math.Max(seen, DeadlineAfter(", "$BUG ? seen : Math.Max(seen, DeadlineAfter(")]),
    ("lease-ttl-differs", "each member raises a short TTL to its own minimum", "uneven", [
        (CORE + "Replication/Apply/V3Applier.Leases.cs", "FinalTtl.IsMarked(body)", "!$BUG && FinalTtl.IsMarked(body)")]),
    ("lease-denied-without-quorum", "a deposed leader says that a lease is gone", "uneven,lease", [
        (CORE + "Api/LeaseApi.cs", "CatchUpWithClusterAsync() => await", "CatchUpWithClusterAsync() => $BUG || await")]),
    ("refused-write-stored", "a write that exceeds the quota is stored and reported as rejected", "full", [
        (CORE + "Replication/Apply/V3Applier.cs", "SpaceAlarm.Raise();",
         "SpaceAlarm.Raise(); if ($BUG) { return ApplyResult.Failed(EtcdError.NoSpace, applied.Revision); }")]),
    ("lease-revoked-by-deposed-leader", "a deposed leader keeps revoking leases (#15247)", "lease", [
        (CORE + "Replication/Consensus/ProposalRouter.cs", "&& !node.Leads(proposal.LeaderTerm))", "&& !node.Leads(proposal.LeaderTerm) && !$BUG)")]),
    ("lease-immortal", "a new leader never expires existing leases", "lease,crash", [
        (CORE + "State/Leases/Lessor.Expiry.cs", "                lease.ForceDeadline(deadline);\n                _expiries.Enqueue(lease, deadline);\n                ScheduleCheckpoint", "                lease.ForceDeadline(deadline);\n                if (!$BUG)\n                {\n                    _expiries.Enqueue(lease, deadline);\n                }\n\n                ScheduleCheckpoint")]),
    ("lease-leaves-keys", "the keys of an expired lease are not deleted", "lease,calm", [
        (CORE + "Replication/Apply/V3Applier.Leases.cs", "_kv.DeleteKeys(sortedKeys);", "_kv.DeleteKeys($BUG ? [] : sortedKeys);")]),
    ("lease-renewed-after-end", "a lease is renewed while it is being revoked (#20615)", "lease,clock", [
        (CORE + "State/Leases/Lessor.Queries.cs", "            if (seen <= now)\n", "            if (seen <= now && !$BUG)\n")]),
    ("lease-lost-in-snapshot", "the leases in a received snapshot are not loaded", "snapshot,lease", [
        (CORE + "Replication/Snapshots/SnapshotInstaller.cs", "Restore(\"lease store\", () => Lessor.Restore(backend));", "if (!$BUG)\n        {\n            Restore(\"lease store\", () => Lessor.Restore(backend));\n        }")]),

    # Users and roles
    ("permission-outlives-revoke", "users keep a permission that was revoked from their role", "auth", [
        (CORE + "State/Auth/AuthStore.Roles.cs", "Put(request.Role, changed, backend);\n        AddUpHolders(request.Role);", "Put(request.Role, changed, backend);\n        if (!$BUG)\n        {\n            AddUpHolders(request.Role);\n        }")]),
    ("auth-lost-in-snapshot", "the users and roles in a received snapshot are not loaded (#14648)", "auth,everything", [
        (CORE + "Replication/Snapshots/SnapshotInstaller.cs", "Restore(\"auth store\", () => Auth.Restore(backend));", "if (!$BUG)\n        {\n            Restore(\"auth store\", () => Auth.Restore(backend));\n        }")]),

    # The v2 key space
    ("v2-lost-in-snapshot", "the v2 keys in a received snapshot are not loaded", "v2,everything,snapshot", [
        (CORE + "Replication/Snapshots/SnapshotInstaller.cs", "Restore(\"v2 store\", () => V2.Recover(hasTree ?", "Restore(\"v2 store\", () => V2.Recover($BUG ? V2.Save() : hasTree ?")]),
    ("v2-expires-by-own-clock", "each member expires v2 keys by its own clock", "v2,everything", [
        (CORE + "State/V2/V2Executor.cs", "DeleteExpired(request.Time,", "DeleteExpired($BUG ? now : request.Time,")]),
    ("v2-swap-without-compare", "a v2 compare-and-swap does not compare", "v2,calm", [
        (CORE + "State/V2/V2Executor.cs", "Put when compares", "Put when compares && !$BUG")]),
    ("v2-watch-skips-past", "a v2 watch from an old index misses the change at that index", "v2,calm", [
        (CORE + "State/V2/V2WatchHub.cs", "new V2Watcher(this, key, recursive, stream, first,", "new V2Watcher(this, key, recursive, stream, $BUG && since != 0 ? first + 1 : first,")]),
    ("v2-read-without-quorum", "a v2 quorum read is served from local data", "v2", [
        (CORE + "Api/V2Api.cs", "EtcdError error = await raft.Reads.WaitAsync();", "EtcdError error = $BUG ? EtcdError.None : await raft.Reads.WaitAsync();")]),

    # Takeover
    ("takeover-with-worst-log", "the survivor with the shortest log wins", "sites", [
        (CORE + "Duties/Recovery/TakeoverRound.cs", "peer.Member.Id)) > 0)", "peer.Member.Id)) * ($BUG ? -1 : 1) > 0)")]),
    ("takeover-refusal-forgotten", "a restart tries a refused takeover again", "sites", [
        (CORE + "Duties/Recovery/TakeoverFence.cs", "_refusal = _markers[", "_refusal = $BUG ? null : _markers[")]),
    ("takeover-without-fence", "survivors still hear the lost members", "sites", [
        (CORE + "Duties/Recovery/TakeoverFence.cs", "=> !Lost.IsEmpty", "=> !$BUG && !Lost.IsEmpty")]),
    ("takeover-drops-log-end", "the winner drops the entries that it does not know to be committed", "sites", [
        (CORE + "Bootstrap/Restart.cs", "        var state = new WalHardState(term, Vote: 0",
         "        _entries = $BUG ? [.. _entries.Where((e, i) => i == 0 || e.Index <= Math.Max(content.State.Commit, _backend!.ConsistentIndex))] : _entries;\n"
         "        var state = new WalHardState(term, Vote: 0")]),

    # Releases
    ("release-old-form-uncovered", "no snapshot covers the 3.4-style entries that stop etcd 3.7", "releases", [
        (CORE + "Replication/Apply/ForeignEntries.cs", "_announced = index;", "_announced = $BUG ? 0 : index;")]),
    ("release-lowering-uncovered", "no snapshot covers the newer version's entries after a downgrade", "releases", [
        (CORE + "Replication/Apply/ForeignEntries.cs", "_lowered = index;", "_lowered = $BUG ? 0 : index;")]),
    ("release-storage-too-early", "the storage version is lowered before the log is ready", "releases", [
        (CORE + "Replication/Snapshots/StorageVersion.cs", "else if (canLower || ", "else if (canLower || $BUG || ")]),
    ("release-storage-not-durable", "a lowered storage version is reported before it is durable", "releases", [
        (CORE + "Replication/Snapshots/StorageVersion.cs", "        await _backend.ForceCommitAsync();", "        if (!$BUG)\n        {\n            await _backend.ForceCommitAsync();\n        }")]),
    ("release-storage-replayed", "the storage version changes while the log is replayed", "releases", [
        (CORE + "Replication/Apply/ApplyLoop.cs", "IsStale && _index >= _backend.ConsistentIndex)", "IsStale && ($BUG || _index >= _backend.ConsistentIndex))")]),
    ("release-of-newest-member", "the cluster version follows the newest member instead of the oldest", "releases", [
        (CORE + "State/Membership/ClusterVersionRules.cs", "version < lowest.Value ? version : lowest;", "version < lowest.Value != $BUG ? version : lowest;")]),
    ("release-of-those-who-answer", "the cluster version is raised without the members that are down", "releases", [
        (CORE + "State/Membership/ClusterVersionRules.cs", "            if (text is null || !EtcdVersion.TryParse(text, out EtcdVersion version))\n            {\n                return null;", "            if ($BUG && text is null)\n            {\n                continue;\n            }\n\n            if (text is null || !EtcdVersion.TryParse(text, out EtcdVersion version))\n            {\n                return null;")]),
    ("release-too-old-runs", "a member that is older than its cluster keeps running", "releases", [
        (CORE + "State/Membership/ClusterVersionRules.cs", "return cluster is { } version && server.Line < version.ToCluster()", "return !$BUG && cluster is { } version && server.Line < version.ToCluster()")]),
    ("release-new-form-for-all", "members write 3.5-style entries while 3.4 members are present", "releases", [
        (CORE + "Duties/Versions/AnnouncementForm.cs", "version >= FirstThatReadsV3;", "version >= FirstThatReadsV3 || $BUG;")]),
    ("release-old-form-for-ever", "members keep writing 3.4-style entries after 3.4 members are gone", "releases", [
        (CORE + "Duties/Versions/AnnouncementForm.cs", "return version", "return !$BUG && version")]),
    ("release-form-before-replay", "a restarted member picks the entry style before it knows its cluster", "releases", [
        (CORE + "Duties/Versions/AnnouncementForm.cs", "applied.WhenReached(known,", "applied.WhenReached($BUG ? 0 : known,")]),
    ("release-raised-unasked", "a restarted member switches to the newest version on its own", "releases", [
        (CORE + "Bootstrap/ReleaseChoice.cs", "options.Release ?? EtcdRelease.For(known)", "options.Release ?? ($BUG ? EtcdRelease.Newest : EtcdRelease.For(known))")]),
    ("release-known-by-commit-only", "a member that missed a version raise stops at every startup", "releases", [
        (CORE + "Bootstrap/ReleaseCheck.cs", "public EtcdVersion? Highest => _states", "public EtcdVersion? Highest => _states.Where(static state => state.IsCommitted || !$BUG)")]),
    ("release-replay-forgets", "replay skips version entries that the database already has", "releases", [
        (CORE + "Replication/Apply/MembershipRequests.cs", "public void Replay(InternalRequestKind kind, ReadOnlySpan<byte> body) => Apply(kind, body, null);", "public void Replay(InternalRequestKind kind, ReadOnlySpan<byte> body)\n    {\n        if (!$BUG)\n        {\n            Apply(kind, body, null);\n        }\n    }")]),
    ("release-lost-without-snap", "a member without .snap files forgets the cluster version", "releases", [
        (CORE + "State/Membership/ClusterMembership.cs", "if (view.ClusterVersion is { } version)\n        {\n            StoreSet", "if (view.ClusterVersion is { } version && !$BUG)\n        {\n            StoreSet")]),
    ("release-downgrade-lost-in-snapshot", "the downgrade state in a received snapshot is not loaded", "releases", [
        (CORE + "State/Membership/ClusterMembership.cs", "With(downgrade: MembershipReader.ReadDowngrade(backend))", "With(downgrade: $BUG ? Runtime.Versions.DowngradeInfo.None : MembershipReader.ReadDowngrade(backend))")]),
    # Backups, recovery, rejoining, overload
    ("backup-misses-deletions", "revoked leases and deleted users stay in the backup", "backup", [
        (CORE + "State/Backend/BufferedState.cs", "Journal?.Delete(bucket, key);", "($BUG ? null : Journal)?.Delete(bucket, key);")]),
    ("backup-skips-snapshot", "a timeline continues after a received snapshot", "backup", [
        (CORE + "State/Backend/BufferedState.cs", "Journal?.OnReplacing();", "($BUG ? null : Journal)?.OnReplacing();"),
        (BACKUP + "Recording/ChangeBuffer.cs", "if ((long)index > _position + 1)", "if ((long)index > _position + 1 && !$BUG)")]),
    ("backup-drops-refused-segment", "changes that the store rejected are not sent again", "backup", [
        (BACKUP + "Recording/SegmentWriter.cs", "while (_cuts.TryPeek(out var cut))", "while ($BUG ? _cuts.TryDequeue(out var cut) : _cuts.TryPeek(out cut))")]),
    ("backup-not-synced", "backup files are not synced", "backup", [
        (BACKUP + "Stores/FolderStore.cs", "        file.Sync();", "        if (!$BUG)\n        {\n            file.Sync();\n        }")]),
    ("backup-healthy-without-copy", "changes count as saved although no full copy precedes them", "backup", [
        (BACKUP + "Recording/SegmentWriter.cs", "if (copies.HasCopy)", "if (copies.HasCopy || $BUG)")]),
    ("proof-keeps-damaged-backup", "a timeline continues although its proof has failed", "backup", [
        (BACKUP + "Recording/BackupProof.cs", 'start.Changes.Close("its proof has failed");', 'if (!$BUG) start.Changes.Close("its proof has failed");')]),
    ("proof-restores-too-far", "a proof compares the member's data with a later state of the backup", "backup", [
        (BACKUP + "Recording/BackupProof.cs", "trial.Restore(expected.Position)", "trial.Restore($BUG ? long.MaxValue : expected.Position)")]),
    ("recovery-by-commit-index", "recovery picks the survivor with the highest commit index", "recovery", [
        (OFFLINE + "ClusterRecovery.cs", "(survivor.Last, survivor.CommitIndex,", "($BUG ? default : survivor.Last, survivor.CommitIndex,")]),
    ("recovery-trusts-minority", "recovery claims that a minority has every write", "recovery", [
        (OFFLINE + "ClusterRecovery.cs", "IsComplete = Best", "IsComplete = $BUG || Best")]),
    ("restore-skips-the-clock", "a second restore of a file continues at the same revision", "restores", [
        (CORE + "Duties/Recovery/RestoreCompletion.cs", "IsPending => ", "IsPending => !$BUG && ")]),
    ("restore-repeats-terms", "a restored cluster starts again at term 2", "restores", [
        (CORE + "Host/RaftSettings.cs", "files.IsRestored && ", "files.IsRestored && !$BUG && ")]),
    ("force-keeps-revisions", "a forced member that lags uses revisions again", "restores", [
        (CORE + "Bootstrap/Restart.cs", "&& MayLackWrites(content)", "&& !$BUG && MayLackWrites(content)")]),
    ("last-copy-called-deletable", "a removed member's data counts as redundant without a comparison", "last-copy", [
        (CORE + "Bootstrap/SetAsideData.cs", "if (doubt is not null)", "if (doubt is not null && !$BUG)")]),
    ("last-copy-replaced-by-next-removal", "the next removal deletes the data that was set aside", "last-copy", [
        (CORE + "Bootstrap/SetAsideData.cs", "Where(path => IsRedundant(", "Where(path => $BUG || IsRedundant(")]),
    ("last-copy-told-to-empty", "a member that disagrees with its leader is told to empty its directory", "last-copy", [
        (CORE + "Bootstrap/RecoveryAdvice.cs", "{MoveAside}, and", '{($BUG ? "use an empty data directory" : MoveAside)}, and')]),
    ("last-copy-ignored-by-recovery", "recovery does not notice that directories contradict each other", "last-copy", [
        (OFFLINE + "ClusterRecovery.cs", "if (differs[true].Any())", "if (differs[true].Any() && !$BUG)")]),
    ("last-copy-at-the-other-site", "recovery trusts the half that a takeover left behind", "last-copy", [
        (OFFLINE + "ClusterRecovery.cs", "        Missing = [", "        IsComplete |= $BUG && IsInEveryQuorum && Doubts.Count == 0;\n        Missing = [")]),
    ("last-copy-expires-by-date", "backups expire by the date alone", "last-copy", [
        (BACKUP + "Catalog/Retention.cs", "- lineage.Of(id).Offset;", "- ($BUG ? 0 : lineage.Of(id).Offset);")]),
    ("rejoin-under-old-id", "a member without data rejoins under its old ID", "rejoin", [
        (CORE + "Bootstrap/ClusterFormation.Rejoin.cs", "await calls.RejoinAsync(", "$BUG ? PeerResult<ImmutableArray<Member>>.Of(running.Members.Replace(lost, lost with { Name = \"\" })) : await calls.RejoinAsync(")]),
    ("rejoin-not-resumed", "a rejoin that was interrupted after the removal cannot be resumed", "rejoin", [
        (CORE + "Duties/Recovery/RejoinHandler.cs", "await raft.Reads.WaitAsync();", "$BUG && At(lost.PeerUrls) is null ? EtcdError.MemberNotFound : await raft.Reads.WaitAsync();")]),
    ("wiped-member-votes", "a wiped member treats silent peers as proof of a first start", "wiped", [
        (CORE + "Duties/Recovery/LostDataCheck.cs", "if (rule.Permits(responses))", "if ($BUG || rule.Permits(responses))"),
        (CORE + "Bootstrap/StartInspection.cs", "LostData = LostDataVerdict", "LostData = $BUG ? null : LostDataVerdict")]),
    ("lease-expires-at-sick-leader", "a leader that refuses renewals still expires the leases", "stalled-leader", [
        (CORE + "State/Leases/Lessor.Time.cs", "if (seen > now && ", "if (!$BUG && seen > now && "),
        (CORE + "Duties/Leader/ApplyLag.cs", "bool isLate = ", "bool isLate = !$BUG && ")]),
    ("overload-refusal-applied", "a request that was rejected for overload is still proposed", "overload", [
        (CORE + "Replication/Proposals/Proposer.cs", "return !isFinal && !isCaughtUp ?",
         "_ = $BUG && error == EtcdError.TooManyRequests"
         " ? Propose(id, InternalRequestWriter.Encode(kind, body, id, user, caller.Revision), kind, terms) : default;\n"
         "        return !isFinal && !isCaughtUp ?")]),
    # Failover and sick members
    ("failover-ignores-refusal", "a refused connection to the leader starts no election", "availability", [
        (CORE + "Replication/Consensus/LeaderFailureDetector.cs", "if (member == Leader)",
         "if (member == Leader && !$BUG)")]),
    ("failover-ignores-silence", "a silent leader is not suspected early", "availability", [
        (CORE + "Replication/Consensus/SilenceLimit.cs", "return options.AdaptiveElectionTimeout &&",
         "return !$BUG && options.AdaptiveElectionTimeout &&")]),
    ("failover-without-majority", "one follower's suspicion deposes the leader", "availability", [
        (CORE + "Replication/Consensus/EarlyElection.cs", "node.Campaign();",
         "_ = $BUG ? node.Step(new Message { Type = MessageType.MsgTimeoutNow }) : node.Campaign();")]),
    ("failover-short-lease-extension", "a new leader does not extend leases", "availability,deposed", [
        (CORE + "Duties/Leader/LeaderDuties.cs", "lessor.Promote(LeaseExtension,",
         "lessor.Promote($BUG ? TimeSpan.Zero : LeaseExtension,")]),
    ("failover-proposal-without-term", "a forwarded proposal can be appended in a later term, after it was repeated", "failover,network", [
        (CORE + "Replication/Consensus/ProposalRouter.cs", "Term = node.Term,", "Term = $BUG ? 0 : node.Term,"),
        (CORE + "Replication/Consensus/ProposalRouter.cs", "MessageHints.IsMarked(heartbeat) ? heartbeat.Term",
         "MessageHints.IsMarked(heartbeat) && !$BUG ? heartbeat.Term")]),
    ("failover-repeats-behind-snapshot", "a proposal that a received snapshot may contain is repeated", "snapshot,failover", [
        (CORE + "Replication/Consensus/SentProposals.cs", "with { IsHidden = true }",
         "with { IsHidden = !$BUG }")]),
    ("failover-copy-appended", "the leader appends the second copy of a proposal", "failover", [
        (CORE + "Replication/Consensus/ProposalDeduplicator.cs", "? window.IsNew(identity.Sequence)",
         "? window.IsNew(identity.Sequence) || $BUG")]),
    ("failover-proposal-not-repeated", "a proposal that the old leader lost waits for its timeout", "availability", [
        (CORE + "Replication/Consensus/SentProposals.cs", "if (term <= _appliedTerm)",
         "if (term <= _appliedTerm || $BUG)")]),
    ("failover-read-not-repeated", "a read waits for a leader that is gone", "availability", [
        (CORE + "Replication/Consensus/ReadIndexQueue.cs", "if (_rounds.Count > 0)", "if (_rounds.Count > 0 && !$BUG)")]),
    ("failover-no-relay", "nobody relays around a broken link", "availability", [
        (CORE + "Replication/Consensus/MessageRelay.cs", "if (origin == envelope.From &&",
         "if (!$BUG && origin == envelope.From &&")]),
    ("failover-database-ahead-of-wal", "the database is committed before the WAL has what was applied early", "failover", [
        (CORE + "Replication/Consensus/WalLoop.cs", "long needed = Volatile.Read(ref _needed);",
         "long needed = $BUG ? 0 : Volatile.Read(ref _needed);")]),
    ("failover-receipt-commits", "a receipt counts as a durable acknowledgment", "failover,recovery,everything", [
        (RAFT + "Tracker/Progress.cs", "_received = index;",
         "(_received, Match) = (index, $BUG ? index : Match);")]),
    ("failover-no-receipts", "a follower with a hung disk gets no more entries", "availability", [
        (CORE + "Replication/Consensus/Receipts.cs", "if (!backlog.IsEmpty)", "if (!backlog.IsEmpty && !$BUG)")]),
    ("failover-sick-leader-stays", "a leader with a slow disk keeps leadership", "availability", [
        (CORE + "Replication/Consensus/SlowDiskHandover.cs", "if ((isHung || isSlow) &&",
         "if (!$BUG && (isHung || isSlow) &&")]),
    ("failover-equal-disks-hand-over", "a leader hands over although all disks are equally slow", "availability", [
        (CORE + "Replication/Consensus/SlowDiskHandover.cs", "_followerTicks > 0 && _ticks >= SlowFactor * _followerTicks",
         "($BUG ? _ticks > 1 : _followerTicks > 0 && _ticks >= SlowFactor * _followerTicks)")]),
    # The saved key index, defragmentation between commits
    ("checkpoint-behind-compaction", "a saved key index is used although later deletions were compacted away", "checkpoint", [
        (CORE + "State/Mvcc/IndexCheckpoint.cs", "Require(compacted <= Revision,", "Require(compacted <= Revision || $BUG,")]),
    ("checkpoint-without-leases", "the saved key index forgets which keys have leases", "checkpoint", [
        (CORE + "State/Mvcc/IndexCheckpoint.cs", "in leases.Attachments())", "in $BUG ? [] : leases.Attachments())")]),
    ("checkpoint-ahead-of-database", "a saved key index is used before the database has its changes", "checkpoint", [
        (CORE + "State/Mvcc/CheckpointJob.cs", "store.Backend.CommitStamp(_stamp);", "if (!$BUG)\n        {\n            store.Backend.CommitStamp(_stamp);\n        }"),
        (CORE + "State/Mvcc/IndexCheckpoint.cs", "Stamp == stamp,", "Stamp == stamp || $BUG,")]),
    ("received-index-skips-records", "the first records after a received key index are not read", "snapshot-index", [
        (CORE + "State/Mvcc/MvccStore.Restore.cs", "RestoreRecords(start.Revision,", "RestoreRecords(start.Revision + (_isReplacing && start.Revision > 0 && $BUG ? 5 : 0),")]),
    ("defragment-skips-record", "defragmentation loses the record between two slices", "checkpoint", [
        (STORAGE + "Bolt/OnlineCopy.cs", "_next = hasMore ?", "_next = hasMore && $BUG ? [.. cursor.Key, 0] : hasMore ?")]),

    # Damaged data
    ("pages-not-verified", "readers do not verify database pages", "damage", [
        (STORAGE + "Bolt/Paging/Snapshot.cs", "checksums && length > 0)", "checksums && length > 0 && !$BUG)")]),
    ("pages-trusted-forever", "a page that passed once is never verified again", "damage", [
        (STORAGE + "Bolt/Paging/PageChecksums.cs", "=> Interlocked.Increment(ref _period);",
         "=> Interlocked.Add(ref _period, $BUG ? 0U : 1U);")]),
    ("image-not-verified", "damaged pages are copied into snapshots and backups", "damage", [
        (STORAGE + "Bolt/ReadTransaction.cs", "snapshot.Checksums!.VerifyCopy(id,",
         "if (!$BUG) snapshot.Checksums!.VerifyCopy(id,")]),
    ("digest-ignored", "checksums that are computed again are not compared with the digest", "damage", [
        (STORAGE + "Bolt/ChecksumLoader.cs", "return meta.Digest is null ||",
         "return $BUG || meta.Digest is null ||")]),
    ("stale-checksums-used", "a checksum file that a power cut left outdated is believed", "single,crash-disk", [
        (STORAGE + "Bolt/Checksums/ChecksumLedger.cs", "= Digest == meta.Digest &&",
         "= ($BUG || Digest == meta.Digest) &&")]),
    ("wal-not-scrubbed", "the scrubber skips the WAL", "damage", [
        (CORE + "Duties/Integrity/Scrubber.cs", "string? segment = await", "string? segment = $BUG ? null : await")]),
    ("database-not-scrubbed", "a scrub neither reads nor hashes the database", "cold-damage", [
        (CORE + "Duties/Integrity/Scrubber.cs", "int pages = await", "int pages = $BUG ? 0 : await"),
        (CORE + "Duties/Integrity/Scrubber.cs", "await Audit.", "if (!$BUG) await Audit."),
        (CORE + "Duties/Integrity/Scrubber.cs", "await Divergence.", "if (!$BUG) await Divergence.")]),
    ("wal-set-aside-early", "damaged WAL segments are removed before a snapshot replaces them", "damage", [
        (CORE + "Duties/Integrity/LogRenewal.cs", "while (snapshots.Durable", "while (!$BUG && snapshots.Durable")]),
    ("repair-ahead-of-wal", "a received database is used before the WAL reaches it", "slow-repair", [
        (CORE + "Duties/Integrity/DatabaseRepair.cs", "while (raft.CommitIndex <", "while (!$BUG && raft.CommitIndex <"),
        (CORE + "Duties/Integrity/DatabaseRepair.cs", "await wal.SyncToEndAsync(", "if (!$BUG) await wal.SyncToEndAsync(")]),
    ("repairing-member-snapshots", "a member without a database takes Raft snapshots and sends them", "damage", [
        (CORE + "Replication/Apply/ApplyLoop.cs", "if (!State.Rules.SendsSnapshots ||",
         "if ((!State.Rules.SendsSnapshots && !$BUG) ||"),
        (CORE + "Replication/Snapshots/SnapshotTaker.cs", "if (!mayTake)", "if (!mayTake && !$BUG)")]),
]

# Guards that stop more than harm.
BUGS += [
    ("digest-counts-duplicates", "a repeated grant counts as a difference between members", "operator", [
        (CORE + "State/Auth/AccessDigest.cs", "ulong name = Hash(role.Name.Span, 3);",
         "ulong name = Hash(role.Name.Span, 3 + ($BUG ? (ulong)role.KeyPermission.Count : 0));")]),
    ("force-refused-beside-any-peer", "a second forced start is refused although nothing can split", "operator", [
        (CORE + "Bootstrap/RestartCheck.cs", "&& OthersAreQuorum,", "&& ($BUG ? HasPeers : OthersAreQuorum),")]),
    ("unused-member-counts", "a member that never had keys prevents a bootstrap", "operator", [
        (CORE + "Bootstrap/NearbyData.cs", "&& !isUnused(each)", "&& ($BUG || !isUnused(each))")]),
]

# Each start guard that protects data. Those with a check of their own are taken out of the table.
CHECKED_GUARDS = """
    takeover-with-force removed-with-wal-dir damaged-markers database-without-wal lost-id misplaced-data damaged-wal
    foreign-database database-ahead-of-wal commit-ahead-of-wal snapshot-ahead-of-wal damaged-database missing-database
    forgotten-force separate-restore removed-id newer-cluster v2-keys other-identity already-bootstrapped
    awaited-as-joiner earlier-backup running-original initial-corruption-check rival-restore unfinished-restore
    root-password
""".split()
TABLE = CORE + "Host/StartGuards.cs"
BUGS += [
    (f"guard-{name}", "a start skips this guard", "guards", [
        (TABLE, "return All", f'return All.Where(g => g.Name != "{name}" || !$BUG)'),
        (TABLE, "guard in All", f'guard in All.Where(g => g.Name != "{name}" || !$BUG)')])
    for name in CHECKED_GUARDS
]
BUGS += [
    ("guard-join-member-list", "a member that was never added joins under the ID of another", "guards", [
        (CORE + "Bootstrap/ClusterFormation.Join.cs", "        if (options.JoinsCurrentMembers)\n",
         "        if ($BUG) { (members, error) = ([running.Members[0] with { Name = options.Name }], \"\"); return true; }\n"
         "        if (options.JoinsCurrentMembers)\n")]),
    ("guard-other-cluster", "new members bootstrap beside a peer that has data", "guards", [
        (CORE + "Bootstrap/OtherClusterWait.cs", "return _seenAt.Count > 0;", "return !$BUG && _seenAt.Count > 0;")]),
    ("guard-join-has-run", "a wiped member joins under its old ID", "guards", [
        (CORE + "Bootstrap/FirstStartRule.cs", "response?.ClusterId == clusterId && Knows", "!$BUG && response?.ClusterId == clusterId && Knows")]),
    ("guard-join-unconfirmed", "a joining member treats silent peers as proof of a first start", "guards", [
        (CORE + "Bootstrap/ClusterFormation.Join.cs", "if (rule.Permits(responses))", "if ($BUG || rule.Permits(responses))")]),
    ("guard-join-version", "a member joins a cluster of a later version", "guards", [
        (CORE + "Bootstrap/ClusterFormation.cs", "return ClusterVersionRules.MayJoin(", "return $BUG || ClusterVersionRules.MayJoin(")]),
    ("guard-first-start", "a wiped member ignores the peers that know it", "guards", [
        (CORE + "Duties/Recovery/LostDataCheck.cs", "response => ProvesLoss(", "response => !$BUG && ProvesLoss(")]),
    ("guard-stranger", "the wiped first member of a grown cluster keeps serving", "guards", [
        (CORE + "Duties/Recovery/LostDataCheck.cs", "if (View.Joined == 1 &&", "if (!$BUG && View.Joined == 1 &&")]),
    ("guard-other-bootstrap", "members of two bootstraps accept each other", "guards", [
        (CORE + "Duties/Recovery/BootstrapGuard.cs", "=> id != 0 && _bootstrap", "=> !$BUG && id != 0 && _bootstrap")]),
    ("guard-first-fingerprint", "a member serves although its first comparison is not finished", "guards", [
        (CORE + "Duties/Integrity/AgreementCheck.cs", "            await CompareAsync(cancellation);",
         "            await ($BUG && !isAwaited ? Task.CompletedTask : CompareAsync(cancellation));"),
        (CORE + "Duties/Integrity/AgreementCheck.cs", "if (!_cleared.Task.IsCompleted &&", "if (!$BUG && !_cleared.Task.IsCompleted &&")]),
]
