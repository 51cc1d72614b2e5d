using System.Text;
using Netcd.Protocol.Rpc;
using Netcd.Simulation.Clients;
using Netcd.Simulation.Cluster;
using Netcd.Simulation.Workloads;

namespace Netcd.Simulation.Runs;

/// <summary>
/// Damages values on any number of members, including all, while they run and while they are stopped. Each value must
/// then be readable at every member that had an intact copy of it, and all members must heal if one was spared.
/// </summary>
/// <remarks>
/// This comes last in a run, because a cluster without an intact member cannot become healthy again. It cannot send
/// snapshots either, so a member that needs one to catch up only has to keep its intact values.
/// </remarks>
internal sealed class WideDamagePhase(
    SimCluster cluster, SimStage stage, Random random, Func<Func<bool>, TimeSpan, string, bool> wait)
{
    private const string Database = "/data/member/snap/db";
    private const int Keys = 6;

    // A database node holds at most four values of this size, so the padding keeps the keys in separate nodes.
    private const int ValueBytes = 900;
    private const int Padding = 5;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);

    // The leader's log can reach back beyond its snapshot, so a member that is behind it gets time to catch up.
    private static readonly TimeSpan CatchUpLimit = TimeSpan.FromMinutes(1);

    private readonly HashSet<(int Machine, int Key)> _damaged = [];

    /// <summary>Runs until the checks have passed or one has failed.</summary>
    public void Run()
    {
        if (!Finish(WriteKeysAsync, "the keys to damage"))
        {
            return;
        }

        // A scrub saves the key index, without which a damaged member cannot serve after a crash.
        Pass((2 * cluster.Settings.ScrubInterval) + TimeSpan.FromSeconds(2));
        SimMachine[] victims = [.. cluster.Machines];
        random.Shuffle(victims);
        victims = random.Next(2) == 0 ? victims : victims[..random.Next(1, victims.Length)];
        Array.ForEach(victims, Strike);
        Pass(cluster.Settings.ScrubInterval + (15 * cluster.Settings.ElectionTimeout));
        if (victims.Length < cluster.Count)
        {
            _damaged.Clear();
        }

        if (Finish(ReadKeysAsync, "every intact copy of a value is readable"))
        {
            Finish(() => PutAsync(NewClient(null), "after-damage", "v"), "a write after the damage");
        }
    }

    private static string MarkOf(int key) => $"<wide{key}>";

    private static string ValueOf(int key) => MarkOf(key).PadRight(ValueBytes, 'v');

    private static bool Stores(SimMachine machine, int key) =>
        machine.Disk.ReadFile(Database).AsSpan().IndexOf(Encoding.ASCII.GetBytes(ValueOf(key))) >= 0;

    private bool LacksIntactSnapshot(SimMachine machine) =>
        cluster.Machines.All(static each => each.Member is { IsRepairing: false, Backend.Damage.IsFound: true })
        && machine.Member!.Raft.CommitIndex < cluster.Leader?.Member?.SnapshotIndex;

    private void Strike(SimMachine machine)
    {
        (int key, bool isUnreadable) = (random.Next(Keys), random.Next(3) == 0);
        TimeSpan pause = TimeSpan.FromMilliseconds(random.Next(100, 3000));
        machine.MustHeal = true;
        _damaged.Add((machine.Index, key));
        switch (random.Next(4))
        {
            case 0:
                machine.Restart(pause, _ => Damage(machine, key, isUnreadable));
                break;
            case 1:
                machine.Kill(losePower: false);
                Damage(machine, key, isUnreadable);
                machine.StartLater(pause);
                break;
            case 2:
                // This can hit a leader after it has vouched for its database.
                cluster.Schedule.Add(pause, () => Damage(machine, key, isUnreadable));
                break;
            default:
                Damage(machine, key, isUnreadable);
                cluster.Schedule.Add(pause, () => machine.Restart(pause));
                break;
        }
    }

    private void Damage(SimMachine machine, int key, bool isUnreadable)
    {
        byte[] file = machine.Disk.ReadFile(Database);
        byte[] mark = Encoding.ASCII.GetBytes(MarkOf(key));
        for (int at = 0; file.AsSpan(at).IndexOf(mark) is >= 0 and var next; at += next + 1)
        {
            machine.Disk.Corrupt(Database, at + next);
            if (isUnreadable)
            {
                machine.Disk.MakeUnreadable(Database, at + next);
            }
        }

        machine.Member?.Backend.ForgetVerifiedPages();
        cluster.Trace.Line(machine.Name, $"damage: {MarkOf(key)} is {(isUnreadable ? "unreadable" : "changed")}");
    }

    private async Task WriteKeysAsync()
    {
        Client client = NewClient(null);
        for (int key = 0; key < Keys; key++)
        {
            await PutAsync(client, MarkOf(key)[1..], ValueOf(key));
            for (int i = 0; i < Padding; i++)
            {
                await PutAsync(client, "padding", new string('p', ValueBytes));
            }
        }
    }

    private async Task ReadKeysAsync()
    {
        long deadline = cluster.Schedule.Now + CatchUpLimit.Ticks;
        foreach (SimMachine machine in cluster.Machines)
        {
            Client client = NewClient(machine.Index);
            for (int key = 0; key < Keys; key++)
            {
                var request = new RangeRequest { Key = Client.Bytes(MarkOf(key)[1..]) };
                Operation read;
                while (!(read = await client.RangeAsync(request)).Succeeded && !_damaged.Contains((machine.Index, key)))
                {
                    if (cluster.Schedule.Now > deadline && LacksIntactSnapshot(machine) && Stores(machine, key))
                    {
                        break;
                    }

                    await client.PauseAsync(cluster.Settings.ElectionTimeout);
                }

                if (read.Succeeded && !(read.Answer.Body is RangeResponse { Kvs: [var pair] }
                    && pair.Value == Client.Bytes(ValueOf(key))))
                {
                    cluster.Violations.Add("correct copy", $"{machine.Name} has lost or changed {MarkOf(key)}");
                }
            }
        }
    }

    private async Task PutAsync(Client client, string key, string value)
    {
        var request = new PutRequest { Key = Client.Bytes(key), Value = Client.Bytes(value) };
        while (!(await client.PutAsync(request)).Succeeded)
        {
            await client.PauseAsync(cluster.Settings.ElectionTimeout);
        }
    }

    private Client NewClient(int? member) => new(cluster, "wide", random, [], member);

    private void Pass(TimeSpan time) => cluster.Schedule.TryRun(() => cluster.Violations.Any, time);

    private bool Finish(Func<Task> work, string what)
    {
        bool isDone = false;
        stage.Begin(async () =>
        {
            await work();
            isDone = true;
        });
        return wait(() => isDone, Limit, what);
    }
}
