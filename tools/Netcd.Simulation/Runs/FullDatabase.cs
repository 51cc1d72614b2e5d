using Netcd.Core.Host;
using Netcd.Core.Replication.Requests;
using Netcd.Core.State.Alarms;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Simulation.Clients;
using Netcd.Simulation.Cluster;
using Netcd.Simulation.Workloads;

namespace Netcd.Simulation.Runs;

/// <summary>Gives the members a quota that the clients reach, and plays the operator who raises it afterward.</summary>
internal static class FullDatabase
{
    /// <summary>Changes the settings of a run.</summary>
    public static ClusterSettings Draw(ClusterSettings settings, Random random) =>
        settings with { Quota = random.Next(40_000, 120_000) };

    /// <summary>Restarts all members with the default quota, and clears the alarms.</summary>
    public static void RaiseQuota(SimCluster cluster, SimStage stage)
    {
        foreach (SimMachine machine in cluster.Machines)
        {
            machine.Kill(losePower: false);
            machine.Options = machine.Options with { QuotaBackendBytes = 0 };
            machine.StartLater(TimeSpan.Zero);
        }

        var client = new SimClient(cluster, "operator", new Random(0), []);
        stage.Begin(async () =>
        {
            while (await client.AskAsync(cluster.Machines[0], ClearAlarmsAsync)
                is not (CallStatus.Answered, { Error: EtcdError.None }))
            {
                await client.PauseAsync(cluster.Settings.ElectionTimeout);
            }
        });
    }

    private static async ValueTask<Answer> ClearAlarmsAsync(EtcdMember member)
    {
        var answer = new Answer(await member.Kv.ReadBarrierAsync());
        foreach (AlarmRecord alarm in member.Alarms.Get(AlarmType.Nospace))
        {
            var request = new AlarmRequest
            {
                Action = AlarmRequest.Types.AlarmAction.Deactivate,
                MemberID = alarm.MemberId,
                Alarm = alarm.Alarm,
            };
            ApplyResult result = await member.Proposer.ProposeAsync(InternalRequestKind.Alarm, request);
            answer = result.Error == EtcdError.None ? answer : new Answer(result.Error);
        }

        return answer;
    }
}
