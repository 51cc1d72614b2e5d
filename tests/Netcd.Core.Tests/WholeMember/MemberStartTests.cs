using Netcd.Core.Runtime.World;
using Netcd.Storage.Disk;

namespace Netcd.Core.Tests.WholeMember;

public sealed class MemberStartTests
{
    [Fact]
    public void Member_starts_if_a_commit_wakes_the_apply_loop_during_its_construction()
    {
        var member = new SimMember(seed: 1) { Wrap = world => new ApplyTurnWorld(world, RunEarly) };

        member.Start();
        Task put = member.Begin(() => member.PutAsync("k", "v"));
        member.Run(() => put.IsCompleted);

        Assert.Equal("v", member.Get("k"));

        static Action RunEarly(Action turn)
        {
            turn();
            return turn;
        }
    }

    [Fact]
    public void Sole_voter_leads_immediately_if_its_replay_ends_during_a_turn_of_the_raft_loop()
    {
        SimMember? member = null;
        member = new SimMember(seed: 1, options => options with { ElectionTimeout = TimeSpan.FromSeconds(20) })
        {
            Wrap = world => new ApplyTurnWorld(world, turn => () => member!.Member.Raft.Run(_ => turn())),
        };
        member.Start(announces: false);
        long start = member.Clock.GetTimestamp();

        member.Run(() => member.Member.Raft.View.IsLeader);

        Assert.InRange(member.Clock.GetElapsedTime(start), TimeSpan.Zero, TimeSpan.FromSeconds(10));
    }

    /// <summary>Replaces the turn of the apply loop, to run it at a moment that only another thread could.</summary>
    private sealed class ApplyTurnWorld(IWorld world, Func<Action, Action> replace) : PlainWorld
    {
        public override TimeProvider Clock => world.Clock;

        public override IDisk Disk => world.Disk;

        public override Random Random => world.Random;

        public override ILoop CreateLoop(string name, Action turn, Action<Exception> onFault, LoopWaits waits) =>
            world.CreateLoop(name, name == "apply" ? replace(turn) : turn, onFault, waits);

        public override void Deliver(ICompletion completion) => world.Deliver(completion);

        public override void FillSecret(Span<byte> buffer) => world.FillSecret(buffer);

        public override void RunInBackground(string name, Action work) => world.RunInBackground(name, work);

        public override bool Block(Task task, TimeSpan limit) => world.Block(task, limit);
    }
}
