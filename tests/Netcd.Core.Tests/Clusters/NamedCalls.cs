using Netcd.Core.Runtime.Scheduling;

namespace Netcd.Core.Tests.Clusters;

/// <summary>Describes calls that consist only of their client's name.</summary>
internal sealed class NamedCalls(byte[] request) : ICallInspector
{
    public ReadOnlyMemory<byte> RequestOf(object call) => request;

    public Flow FlowOf(object call) => new((string)call, "", "");

    public bool IsGone(object call) => false;

    public Task? WaitForReader(object call) => null;
}
