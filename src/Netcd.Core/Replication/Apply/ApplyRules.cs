using Netcd.Core.Membership;

namespace Netcd.Core.Replication.Apply;

/// <summary>The differences between etcd versions that decide whether an entry changes the stored state.</summary>
/// <param name="ChecksDuringAlarm">Permissions are checked while an alarm is active.</param>
/// <param name="StacksAlarms">Every active alarm is enforced, and not only the one that was raised last.</param>
/// <param name="CapsNestedPuts">NOSPACE refuses a put in a nested transaction.</param>
/// <param name="ChecksAllReads">
/// Every member checks the revision and the permission of a transaction's top-level reads, and not only its proposer.
/// </param>
internal sealed record ApplyRules(bool ChecksDuringAlarm, bool StacksAlarms, bool CapsNestedPuts, bool ChecksAllReads)
{
    /// <summary>The rules of etcd 3.5.30, which netcd 0.4 follows at every cluster version.</summary>
    public static readonly ApplyRules V35 =
        new(ChecksDuringAlarm: false, StacksAlarms: false, CapsNestedPuts: false, ChecksAllReads: false);

    /// <summary>The rules of etcd 3.6.14.</summary>
    public static readonly ApplyRules V36 =
        new(ChecksDuringAlarm: true, StacksAlarms: true, CapsNestedPuts: true, ChecksAllReads: false);

    /// <summary>The rules of etcd 3.7.1.</summary>
    public static readonly ApplyRules V37 =
        new(ChecksDuringAlarm: true, StacksAlarms: true, CapsNestedPuts: true, ChecksAllReads: true);

    /// <summary>Returns the rules of a cluster version, or the strictest ones while it is not known.</summary>
    /// <remarks>The emulated version must not decide this, because it differs between members and restarts.</remarks>
    public static ApplyRules For(EtcdVersion? cluster) => cluster switch
    {
        { Major: 3, Minor: > 0 and <= 5 } => V35,
        { Major: 3, Minor: 6 } => V36,
        _ => V37,
    };
}
