namespace Netcd.Interop.Tests.Failover;

/// <summary>How an application reaches the cluster.</summary>
public enum WayIn
{
    Etcdctl,
    Client,
    Gateway,
    GrpcProxy,
}
