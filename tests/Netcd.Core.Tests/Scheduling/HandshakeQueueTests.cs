using Netcd.Core.Scheduling;
using Netcd.Protocol.Errors;
using Netcd.Simulation.World;

namespace Netcd.Core.Tests.Scheduling;

/// <summary>Simulates clients at one address, and a member that computes 250 handshakes per second.</summary>
public sealed class HandshakeQueueTests
{
    private const string Address = "10.0.0.1";

    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Theory]
    [InlineData(true, 0, 0.2)]
    [InlineData(false, 1, 3)]
    public void Client_that_arrives_after_a_burst_overtakes_it_unless_scheduling_is_off(
        bool isFair, double minSeconds, double maxSeconds)
    {
        var member = new Member(isFair);
        List<TimeSpan> burst = member.Loop(500, times: 1);
        List<TimeSpan> late = member.Loop(1, pause: Second / 2, times: 1);

        member.RunFor(3 * Second);

        Assert.Equal(500, burst.Count);
        Assert.InRange(Assert.Single(late).TotalSeconds, minSeconds, maxSeconds);
    }

    [Fact]
    public void Storm_starves_no_handshake()
    {
        var member = new Member();
        List<TimeSpan> storm = member.Loop(500);

        member.RunFor(20 * Second);

        Assert.InRange(storm.Max(), Second, 4 * Second);
    }

    [Fact]
    public void Full_queue_refuses_the_newest_handshakes()
    {
        var member = new Member(maxWaitingBytes: 10 * 4096);
        Task<EtcdError>[] steps = [];
        member.World.After(
            TimeSpan.Zero, () => steps = [.. new int[15].Select(_ => member.Handshakes.WaitAsync(Address, true))]);

        member.RunFor(Second);

        Assert.Equal(
            Enumerable.Range(0, 15).Select(i => i < 10 ? EtcdError.None : EtcdError.TooManyRequests),
            steps.TakeWhile(step => step.IsCompleted).Select(step => step.Result));
    }

    private sealed class Member
    {
        private readonly SimSchedule _schedule = new(1);
        private readonly List<Task> _clients = [];
        private readonly TimeSpan _roundTrip;

        public Member(bool isFair = true, long maxWaitingBytes = long.MaxValue)
        {
            (World, _roundTrip) = (new SimWorld(_schedule, new()), TimeSpan.FromMilliseconds(1));
            GateContext context = TestGates.Context(World.Clock, isFair, _clients, maxWaitingBytes);
            Handshakes = new HandshakeQueue(new Processor(context, World), World.Clock, isFair);
        }

        public SimWorld World { get; }

        public HandshakeQueue Handshakes { get; }

        /// <summary>Starts clients that connect for each call, and returns the durations of their sessions.</summary>
        public List<TimeSpan> Loop(int clients, TimeSpan pause = default, int times = int.MaxValue)
        {
            List<TimeSpan> sessions = [];
            World.After(TimeSpan.Zero, () => _clients.AddRange(new int[clients].Select(async _ =>
            {
                for (int i = 0; i < times; i++)
                {
                    await Task.Delay(pause, World.Clock);
                    long start = World.Clock.GetTimestamp();
                    await ConnectAsync();
                    sessions.Add(World.Clock.GetElapsedTime(start));
                }
            })));
            return sessions;
        }

        public void RunFor(TimeSpan time)
        {
            bool isOver = false;
            _schedule.Add(time, () => isOver = true);
            _schedule.Run(() => isOver, 2 * time);
            Assert.All(_clients, client => Assert.Null(client.Exception));
        }

        private async Task ConnectAsync()
        {
            await Task.Delay(2 * _roundTrip, World.Clock);
            Assert.Equal(EtcdError.None, await Handshakes.WaitAsync(Address, isFirst: true));
            await Task.Delay(_roundTrip, World.Clock);
            Assert.Equal(EtcdError.None, await Handshakes.WaitAsync(Address, isFirst: false));
        }
    }

    private sealed class Processor(GateContext context, SimWorld world) : FairGate(context)
    {
        private bool _isBusy;

        protected override bool HasRoom => !_isBusy;

        protected override void Run(Waiter waiter)
        {
            _isBusy = true;
            world.After(TimeSpan.FromMilliseconds(2), () =>
            {
                _isBusy = false;
                base.Run(waiter);
                Wake();
            });
        }
    }
}
