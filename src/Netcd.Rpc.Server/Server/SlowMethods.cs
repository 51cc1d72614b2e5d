namespace Netcd.Rpc.Server;

/// <summary>
/// Sends the next calls of a method to pool threads after it has held up the loop of its connection. A few at first, since on a busy machine
/// any call is slow now and then; more when it happens again soon. For that loop only.
/// </summary>
internal sealed class SlowMethods
{
    private const int FewCalls = 4;
    private const short MostCalls = 100;

    private static readonly TimeSpan Slow = TimeSpan.FromMicroseconds(250);

    private (short OnPool, short Penalty)[] _methods = [];

    /// <summary>Whether the next call of a method, by its index, runs on the pool.</summary>
    public bool TakesPool(int method)
    {
        if (method >= _methods.Length)
        {
            Array.Resize(ref _methods, method + 1);
        }

        if (_methods[method].OnPool == 0)
        {
            return false;
        }

        _methods[method].OnPool--;
        return true;
    }

    /// <summary>A call for which <see cref="TakesPool"/> said no has run.</summary>
    public void OnRun(int method, TimeSpan took)
    {
        int penalty = _methods[method].Penalty;
        _methods[method] = took > Slow ? ((short)Math.Max(FewCalls, penalty), MostCalls) : ((short)0, (short)Math.Max(0, penalty - 1));
    }
}
