using Netcd.Core.Api;
using Netcd.Core.Consensus;
using Netcd.Core.Proposals;
using Netcd.Core.V2;

namespace Netcd.Core.LocalMember;

/// <summary>Removes expired v2 keys through the log while this member leads, so that all members remove the same ones.</summary>
internal sealed class V2ExpiryTimer : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    private readonly V2Api _v2;
    private readonly RaftLoop _raft;
    private readonly Proposer _proposer;
    private readonly ITimer _timer;

    public V2ExpiryTimer(V2Api v2, RaftLoop raft, Proposer proposer, TimeProvider clock)
    {
        _v2 = v2;
        _raft = raft;
        _proposer = proposer;
        _timer = clock.CreateTimer(static state => ((V2ExpiryTimer)state!).Tick(), this, Interval, Interval);
    }

    public void Dispose() => _timer.Dispose();

    private void Tick()
    {
        if (_v2.Store.HasExpiring && _raft.View.IsLeader && _v2.MayWrite)
        {
            long now = _v2.Now;
            _ = _proposer.ProposeAsync(id => V2RequestCodec.Encode(new V2Request { Id = id, Method = V2Request.Sync, Time = now })).AsTask();
        }
    }
}
