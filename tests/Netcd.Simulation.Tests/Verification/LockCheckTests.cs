using Google.Protobuf;
using Netcd.Protocol.Mvcc;
using Netcd.Simulation.Verification;

namespace Netcd.Simulation.Tests.Verification;

public sealed class LockCheckTests
{
    // Both keys queue, and then the first is deleted and queues again.
    private static readonly KeyValue[] History = [At(2, "a", 2), At(3, "b", 3), At(4, "a", 0), At(5, "a", 5)];

    [Theory]
    [InlineData("a", 2, 2, 2, true)]
    [InlineData("b", 3, 3, 4, true)]
    [InlineData("b", 3, 3, 3, false)]
    [InlineData("a", 0, 4, 4, false)]
    [InlineData("a", 2, 5, 5, false)]
    [InlineData("a", 0, 5, 5, false)]
    public void Only_the_oldest_key_may_win(string key, long created, long earliest, long latest, bool isValid) =>
        Assert.Equal(isValid, !LockCheck.Run(History, [new("client", key, created, earliest, latest)], []).Any());

    private static KeyValue At(long revision, string key, long created) =>
        new() { Key = ByteString.CopyFromUtf8(key), ModRevision = revision, CreateRevision = created };
}
