using Netcd.Core.State.Alarms;

namespace Netcd.Server.Health;

/// <summary>The health of a server whose member may not be there yet: it reads its files, or waits for others.</summary>
internal sealed class StartingHealth : IMemberHealth
{
    private volatile IMemberHealth? _member;

    /// <summary>Explains why a member that runs without its database serves no clients, or is null.</summary>
    public Func<string>? Repair { get; set; }

    /// <inheritdoc/>
    public bool IsStarting => _member is null;

    /// <inheritdoc/>
    public bool HasLeader => _member?.HasLeader ?? false;

    /// <inheritdoc/>
    public bool IsLearner => _member?.IsLearner ?? false;

    /// <inheritdoc/>
    public IReadOnlyList<AlarmRecord> Alarms => _member?.Alarms ?? [];

    /// <inheritdoc/>
    public string? DiskStall => _member?.DiskStall;

    /// <inheritdoc/>
    public string? Damage => _member?.Damage ?? Repair?.Invoke();

    /// <inheritdoc/>
    public string? Divergence => _member?.Divergence;

    /// <inheritdoc/>
    public ValueTask WaitForElectionAsync() => _member?.WaitForElectionAsync() ?? default;

    /// <summary>The member is there and answers for itself from now on.</summary>
    public void Begin(IMemberHealth member) => _member = member;

    /// <inheritdoc/>
    public ValueTask<string?> ReadAsync(bool isSerializable) =>
        _member?.ReadAsync(isSerializable) ?? new(Repair?.Invoke() ?? "etcdserver: the member is starting");
}
