using System.Collections.Concurrent;

namespace Netcd.Interop.Tests.Failover;

/// <summary>Collects the outcomes of the operations of running clients. Thread-safe.</summary>
internal sealed class OperationLog
{
    private const int KeptErrorLines = 60;

    private readonly ConcurrentQueue<Operation> _operations = new();
    private readonly ConcurrentQueue<string> _errorLines = new();

    public IEnumerable<Operation> All => _operations;

    public void Add(Operation operation) => _operations.Enqueue(operation);

    /// <summary>Keeps the latest lines of standard error, which explain a client that does not start.</summary>
    public void AddErrorLine(string line)
    {
        _errorLines.Enqueue(line);
        if (_errorLines.Count > KeptErrorLines)
        {
            _errorLines.TryDequeue(out _);
        }
    }

    /// <summary>Waits until each operation has succeeded once.</summary>
    public async Task StartedAsync(string[] names)
    {
        try
        {
            await Poll.UntilAsync("the clients", ProcessCluster.Patience, () => Task.FromResult(Missing() is []));
        }
        catch (TimeoutException)
        {
            IEnumerable<string> lines = Missing().Select(
                name => $"{name} never succeeded. {_operations.LastOrDefault(o => o.Name == name)?.Detail}");
            Assert.Fail(string.Join('\n', lines.Concat(_errorLines)));
        }

        string[] Missing() => [.. names.Except(_operations.Where(static o => o.Succeeded).Select(static o => o.Name))];
    }

    /// <summary>Waits until each operation has succeeded repeatedly since a time. None may fail.</summary>
    public Task ExpectSuccessAsync(DateTimeOffset since, int times, params string[] names) =>
        ExpectSuccessAsync(since, times, names, ignoresOthers: false);

    /// <summary>Does the same, and can let the operations with other names fail.</summary>
    public async Task ExpectSuccessAsync(DateTimeOffset since, int times, string[] names, bool ignoresOthers)
    {
        Operation[] recent = [];
        await Poll.UntilAsync($"{times} of each of {string.Join(", ", names)}", ProcessCluster.Patience, () =>
        {
            recent = [.. _operations.Where(o => o.Started >= since && (!ignoresOthers || names.Contains(o.Name)))];
            return Task.FromResult(
                recent.Any(static operation => !operation.Succeeded)
                || names.All(name => recent.Count(operation => operation.Name == name) >= times));
        });
        Operation[] failed = [.. recent.Where(static operation => !operation.Succeeded)];
        Assert.True(failed.Length == 0, string.Join<Operation>('\n', failed.Take(10)));
    }

    /// <param name="Name">What was done.</param>
    /// <param name="Started">When it began.</param>
    /// <param name="Succeeded">Whether it succeeded.</param>
    /// <param name="Detail">The hexadecimal ID of the member that responded, or the error.</param>
    internal sealed record Operation(string Name, DateTimeOffset Started, bool Succeeded, string Detail)
    {
        public DateTimeOffset Ended { get; } = DateTimeOffset.UtcNow;
    }
}
