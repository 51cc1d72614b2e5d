namespace Netcd.Interop.Tests.Failover;

/// <summary>A fault that leaves a quorum.</summary>
public enum MemberFault
{
    Killed,
    Frozen,
    PacketsDropped,
    CutOff,
    RollingRestart,
}
