namespace Netcd.Server.Refusals;

/// <summary>Holds calls that may wait forever, so that another thread can end them. Thread-safe.</summary>
/// <remarks>
/// The object of a call serves another request soon after <see cref="Remove"/>. A call is therefore examined and ended
/// only under the lock that its removal needs.
/// </remarks>
internal sealed class OpenCalls<TCall>
    where TCall : class
{
    private readonly Lock _gate = new();
    private readonly HashSet<TCall> _calls = [];

    public void Add(TCall call)
    {
        lock (_gate)
        {
            _calls.Add(call);
        }
    }

    public void Remove(TCall call)
    {
        lock (_gate)
        {
            _calls.Remove(call);
        }
    }

    public bool Any(Func<TCall, bool> matches)
    {
        lock (_gate)
        {
            return _calls.Any(matches);
        }
    }

    /// <summary>Passes each call to an action that may end it, and that must not wait.</summary>
    public void ForEach(Action<TCall> action)
    {
        TCall[] calls;
        lock (_gate)
        {
            calls = [.. _calls];
        }

        foreach (TCall call in calls)
        {
            lock (_gate)
            {
                if (_calls.Contains(call))
                {
                    action(call);
                }
            }
        }
    }
}
