namespace Netcd.Extensions.Configuration;

/// <summary>What went wrong with a part of the configuration. Kept until there is a log, which is made after the configuration. Thread-safe.</summary>
internal sealed class ProblemReports(Action<string>? listener)
{
    private readonly Lock _lock = new();
    private readonly Queue<string> _waiting = new();
    private Action<string>? _log;

    /// <summary>Reports a problem.</summary>
    public void Add(string problem)
    {
        listener?.Invoke(problem);
        lock (_lock)
        {
            if (listener is null && _log is null)
            {
                // A configuration source cannot reach the host's log, and only AddEtcdClient connects the two.
                Console.Error.WriteLine(problem);
            }

            _waiting.Enqueue(problem);
            Send();
        }
    }

    /// <summary>Sends everything to a log, also what has been reported so far.</summary>
    public void SendTo(Action<string> log)
    {
        lock (_lock)
        {
            _log = log;
            Send();
        }
    }

    private void Send()
    {
        while (_waiting.Count > (_log is null ? 100 : 0))
        {
            string problem = _waiting.Dequeue();
            _log?.Invoke(problem);
        }
    }
}
