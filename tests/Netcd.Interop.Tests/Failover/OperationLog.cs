using System.Collections.Concurrent;

namespace Netcd.Interop.Tests.Failover;

/// <summary>Collects the outcomes of the operations of running clients. Thread-safe.</summary>
internal sealed class OperationLog
{
    private readonly ConcurrentQueue<Operation> _operations = new();

    public IEnumerable<Operation> All => _operations;

    public void Add(Operation operation) => _operations.Enqueue(operation);

    /// <summary>Waits until each operation has succeeded once.</summary>
    public Task StartedAsync(string[] names) => Poll.UntilAsync(
        "the clients",
        ProcessCluster.Patience,
        () => Task.FromResult(names.All(name => _operations.Any(each => each.Name == name && each.Succeeded))));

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
