using Netcd.Core.World;
using Netcd.Storage.Disk;

namespace Netcd.Core.Tests.WholeMember;

public sealed class MemberStartTests
{
    [Fact]
    public void Member_starts_if_a_commit_wakes_the_apply_loop_during_its_construction()
    {
        var member = new SimMember(seed: 1) { Wrap = world => new EarlyTurnWorld(world) };

        member.Start();
        Task put = member.Begin(() => member.PutAsync("k", "v"));
        member.Run(() => put.IsCompleted);

        Assert.Equal("v", member.Get("k"));
    }

    private sealed class EarlyTurnWorld(IWorld world) : IWorld
    {
        public TimeProvider Clock => world.Clock;

        public IDisk Disk => world.Disk;

        public Random Random => world.Random;

        public ILoop CreateLoop(string name, Action turn, Action<Exception> onFault, LoopWaits waits)
        {
            if (name == "apply")
            {
                turn();
            }

            return world.CreateLoop(name, turn, onFault, waits);
        }

        public void Deliver(ICompletion completion) => world.Deliver(completion);

        public void FillSecret(Span<byte> buffer) => world.FillSecret(buffer);

        public void RunInBackground(string name, Action work) => world.RunInBackground(name, work);
    }
}
