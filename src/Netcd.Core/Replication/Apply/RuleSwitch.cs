using Netcd.Core.State.Backend;
using Netcd.Core.State.Mvcc;
using Netcd.Primitives.Protobuf;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Replication.Apply;

/// <summary>
/// Owns the replicated choice between the rules of netcd 0.4 and those of the cluster version. An entry changes it, so
/// all members switch at the same index. That entry is an empty lease checkpoint with one more field, because it has
/// no effect on etcd and netcd 0.4, and no client can propose it. Only the apply loop changes the state.
/// </summary>
internal sealed class RuleSwitch(BackendStore backend, MvccStore store, ILog log)
{
    private const int ChangeField = 1000;

    private volatile bool _isLegacy = store.OmitsEmptyRecord = LegacyRulesRecord.Exists(backend);

    /// <summary>Raised after <see cref="IsLegacy"/> may have changed.</summary>
    public event Action? Changed;

    /// <summary>Raised with the index of the last entry that was applied as in netcd 0.4.</summary>
    public event Action<ulong>? LegacyEnded;

    /// <summary>Whether entries are applied as in netcd 0.4. Thread-safe.</summary>
    public bool IsLegacy => _isLegacy;

    /// <summary>Encodes the lease checkpoint that makes a change.</summary>
    public static byte[] Encode(RuleChange change)
    {
        byte[] request = new byte[ProtoSize.VarintField(ChangeField, (ulong)change)];
        new ProtoWriter(request).VarintField(ChangeField, (ulong)change);
        return request;
    }

    /// <summary>Applies the change in a lease checkpoint, if it has one.</summary>
    public void Apply(ReadOnlySpan<byte> request)
    {
        var change = (RuleChange)ProtoReader.NumberIn(request, ChangeField);
        if (change == RuleChange.ToClusterVersionWithoutEtcd)
        {
            store.RemoveEmptyRecord();
        }

        if (change == RuleChange.None || _isLegacy == (change == RuleChange.ToLegacy))
        {
            return;
        }

        _isLegacy = store.OmitsEmptyRecord = change == RuleChange.ToLegacy;
        LegacyRulesRecord.Write(backend, _isLegacy);
        if (_isLegacy)
        {
            log.Info("applying entries by the rules of netcd 0.4, because a member ran that release");
        }
        else
        {
            log.Info("applying entries by the rules of the cluster version, because no member runs netcd 0.4");
            LegacyEnded?.Invoke(backend.ConsistentIndex);
        }

        Changed?.Invoke();
    }

    /// <summary>Reads the state again after the database was replaced.</summary>
    public void Restore()
    {
        _isLegacy = store.OmitsEmptyRecord = LegacyRulesRecord.Exists(backend);
        Changed?.Invoke();
    }
}
