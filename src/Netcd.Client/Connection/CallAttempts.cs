using Netcd.Rpc;

namespace Netcd.Client.Connection;

/// <summary>Keeps the failed attempts of one call, so that its final failure can name them. For one task.</summary>
/// <param name="path">Wire path of the call.</param>
internal sealed class CallAttempts(string path)
{
    // A longer pause would noticeably delay a call beyond the end of an election.
    private static readonly TimeSpan LongestPause = TimeSpan.FromMilliseconds(500);

    private List<FailedAttempt>? _failed;
    private Backoff? _backoff;
    private bool _mayHaveHappened;

    private Member? _current;

    /// <summary>The gRPC method's path.</summary>
    public string Path => path;

    /// <summary>Whether the member of the current attempt responds to no call at all.</summary>
    public bool MeetsSilence => _current?.IsSilent == true;

    /// <summary>Whether the call has backed off, and no attempt has begun since.</summary>
    public bool IsBackingOff { get; private set; }

    /// <summary>Returns the pause after a member has responded that it cannot serve the call now.</summary>
    public TimeSpan BackOff(TimeProvider clock)
    {
        IsBackingOff = true;
        return (_backoff ??= new Backoff(clock, LongestPause)).Next();
    }

    /// <summary>Records why the request was not sent to a member.</summary>
    public FailedAttempt Skipped(Member member, RpcException reason)
    {
        (_failed ??= []).Add(new FailedAttempt(member.Name, path, reason.Status));
        return _failed[^1];
    }

    /// <summary>The next attempt begins.</summary>
    public void Begin(Member member) => (_current, IsBackingOff) = (member, false);

    /// <summary>It failed.</summary>
    public FailedAttempt Failed(RpcException e)
    {
        var attempt = new FailedAttempt(_current!.Name, path, e.Status);
        (_failed ??= []).Add(attempt);
        _mayHaveHappened |= !CallReport.IsRefusal(e);
        _current = null;
        return attempt;
    }

    /// <summary>The call has failed for good.</summary>
    public void End(RpcException e)
    {
        if (_current is not null)
        {
            Failed(e);
        }

        new CallReport(_failed ?? [], _mayHaveHappened).Join(e);
    }
}
