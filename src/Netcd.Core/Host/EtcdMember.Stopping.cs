using Netcd.Core.Bootstrap;
using Netcd.Core.Runtime.Lifecycle;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Host;

/// <content>Stops the member's parts and closes its files.</content>
internal sealed partial class EtcdMember
{
    /// <summary>
    /// Stops accepting proposals, flushes the WAL and commits the database, in that order. Waiting requests fail with
    /// "server stopped". It then waits up to five seconds for the member's background tasks to end.
    /// </summary>
    /// <exception cref="IOException">The last writes failed. The files are closed nevertheless.</exception>
    public void Stop()
    {
        if (!State.Stop())
        {
            return;
        }

        try
        {
            StopParts();
        }
        finally
        {
            if (!_environment.World.Block(Tasks.WhenIdle(), MemberTasks.StopTimeout))
            {
                _environment.Log.Warn("stopped without waiting for all tasks to end", [("tasks", Tasks.Running)]);
            }

            _environment.Files.Markers.Close();
        }
    }

    private void StopParts()
    {
        // Whatever is at the path of a lost directory belongs to something else, such as a restore.
        bool ownsDirectory = _directory.FindLoss() is null;
        Tasks.Cancel();
        _watchHub.Dispose();
        Raft.Stop();
        _environment.Peers.Stop();
        _pending.Stop();
        bool isLogFlushed = false;
        try
        {
            _walLoop.Stop();
            isLogFlushed = true;
        }
        catch (IOException e) when (Faulted.IsCompleted)
        {
            // The host reports the first failure, which says more than this one.
            _environment.Log.Warn("failed to flush the WAL of a member that has failed", [("error", e.Message)]);
        }
        finally
        {
            // A database that stayed open would keep a restart in this process waiting for its lock.
            StopDatabase(commits: isLogFlushed && ownsDirectory);
        }

        if (_environment.Options.AutoJoin && Removed.IsCompleted && ownsDirectory)
        {
            var (files, members) = (_environment.Files, Membership.View.Members);
            LostDataVerdict.MarkRemoved(files.Markers, files.Wal.Metadata, members, _environment.Options);
        }
    }

    /// <summary>Leaves the cluster, but keeps the database open so that a client can save a snapshot of it.</summary>
    private void Withdraw(string cause)
    {
        if (!State.HasPublished)
        {
            Fault(new IOException(cause));
        }
        else if (State.LoseDirectory())
        {
            Raft.Withdraw();
            _pending.Stop();
            Tasks.Withdraw();
            _environment.Peers.Stop();
        }
    }

    private void StopDatabase(bool commits)
    {
        _applyLoop.Stop();
        if (commits && !Faulted.IsCompleted)
        {
            Backend.Stop(_environment.Options.RepairsDatabase ? Store.LastCheckpoint() : null);
        }
        else
        {
            Backend.Discard();
        }
    }
}
