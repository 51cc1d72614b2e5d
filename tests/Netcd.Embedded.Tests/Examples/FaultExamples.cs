using Netcd.Testing;

namespace Netcd.Embedded.Tests.Examples;

public class FaultExamples
{
    [Fact]
    public async Task Faults()
    {
        await using var etcd = await InMemoryEtcd.StartAsync(members: 3);

        var leader = etcd.Leader!;
        await leader.KillAsync();                // kill -9 and power failure: only what was synced is left
        await leader.RestartAsync();             // returns when it serves again
        etcd.Members[1].Isolate();               // from the other members; clients still reach it
        etcd.Members[1].Rejoin();
        etcd.Members[2].LoseDisk();              // killed, and its data is gone
        await etcd.Members[2].RestartAsync();    // the others take it in as a new member

        Assert.All(etcd.Members, static member => Assert.True(member.IsRunning));
    }
}
