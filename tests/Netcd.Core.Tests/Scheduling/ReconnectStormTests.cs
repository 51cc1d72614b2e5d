using Netcd.Core.Scheduling;
using Netcd.Protocol.Errors;
using Netcd.Simulation.World;

namespace Netcd.Core.Tests.Scheduling;

/// <summary>Simulates clients at one address, and a member that computes 250 handshakes per second.</summary>
public sealed class ReconnectStormTests
{
    private const string Address = "10.0.0.1";

    private static readonly Flow Greedy = new("app", "", "/jobs/");
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Theory]
    [InlineData("other", "/jobs/", 1)]
    [InlineData("app", "/other/", 1)]
    [InlineData("app", "/other/", 5)]
    [InlineData("app", "/other/", 20)]
    [InlineData("app", "/other/", 40)]
    public void Neighbor_connects_quickly_and_the_storm_keeps_its_rate(string user, string prefix, int roundTrip)
    {
        var member = new Member(roundTrip: roundTrip);
        List<TimeSpan> storm = member.Loop(500, Greedy);
        List<TimeSpan> neighbor = member.Loop(1, new Flow(user, "", prefix), pause: Second / 2);
        var lone = new Member(roundTrip: roundTrip) { HasNeighbor = false };

        double share = SteadyRate(member, storm) / SteadyRate(lone, lone.Loop(500, Greedy));

        Assert.InRange(neighbor.Max(), TimeSpan.Zero, Second / 2);
        Assert.InRange(share, 0.98, 1.01);
        Assert.InRange(storm.Max(), Second, 5 * Second);
    }

    [Fact]
    public void Released_clients_do_not_overtake_a_neighbor_while_the_first_burst_drains()
    {
        var member = new Member();
        member.Loop(500, Greedy);
        member.RunFor(Second / 2);
        List<TimeSpan> neighbor = member.Loop(1, new Flow("other", "", ""), pause: Second / 10);

        member.RunFor(4 * Second);

        Assert.InRange(neighbor.Max(), TimeSpan.Zero, Second / 5);
    }

    [Fact]
    public void Storm_is_not_delayed_until_a_neighbor_has_connected_once()
    {
        var member = new Member { HasNeighbor = false };
        member.Loop(500, Greedy);
        member.RunFor(5 * Second);
        Assert.Equal(TimeSpan.Zero, member.LongestDelay);

        List<TimeSpan> neighbor = member.Loop(1, Greedy with { Client = "other" }, pause: 3 * Second);
        member.RunFor(15 * Second);

        Assert.InRange(neighbor[0], TimeSpan.Zero, 4 * Second);
        Assert.InRange(neighbor.Skip(1).Max(), TimeSpan.Zero, Second / 2);
    }

    [Fact]
    public void Handshakes_stay_in_order_without_fair_scheduling()
    {
        var member = new Member(isFair: false);
        member.Loop(500, Greedy);
        List<TimeSpan> neighbor = member.Loop(1, Greedy with { Client = "other" }, pause: Second / 2);

        member.RunFor(10 * Second);

        Assert.InRange(neighbor.Min(), Second, 3 * Second);
        Assert.Equal(TimeSpan.Zero, member.LongestDelay);
    }

    [Fact]
    public void Single_burst_ends_soon_after_its_last_handshake()
    {
        var member = new Member();
        List<TimeSpan> burst = member.Loop(500, Greedy, times: 1);

        member.RunFor(2.3 * Second);

        Assert.Equal((500, 0), (burst.Count, member.Pacer.Waiting));
    }

    [Theory]
    [InlineData(null, 3)]
    [InlineData(2, 1)]
    public void Delay_is_bounded_and_leaves_half_of_the_timeout(int? timeout, int seconds)
    {
        var member = new Member { Timeout = timeout * Second };
        member.Loop(1500, Greedy);

        member.RunFor(10 * Second);

        Assert.InRange(member.LongestDelay.TotalSeconds, seconds, seconds + 0.02);
    }

    [Fact]
    public void Storm_without_calls_starves_no_handshake_and_gets_no_one_else_delayed()
    {
        var member = new Member();
        List<TimeSpan> storm = member.Loop(500, flow: null);
        member.Loop(60, Greedy);

        member.RunFor(20 * Second);

        Assert.InRange(storm.Max(), Second, 4 * Second);
        Assert.InRange(member.Handshakes.BacklogOf(Address).Wait, Second, 4 * Second);
        Assert.Equal(0, member.Pacer.Waiting);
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

    private static double SteadyRate(Member member, List<TimeSpan> sessions)
    {
        member.RunFor(5 * Second);
        int before = sessions.Count;
        member.RunFor(10 * Second);
        return (sessions.Count - before) / 10.0;
    }

    private sealed class Member
    {
        private readonly SimSchedule _schedule = new(1);
        private readonly List<Task> _clients = [];
        private readonly TimeSpan _roundTrip;

        public Member(bool isFair = true, int roundTrip = 1, long maxWaitingBytes = long.MaxValue)
        {
            (World, _roundTrip) = (new SimWorld(_schedule, new()), TimeSpan.FromMilliseconds(roundTrip));
            GateContext context = TestGates.Context(World.Clock, isFair, _clients, maxWaitingBytes);
            Handshakes = new HandshakeQueue(new Processor(context, World), World.Clock, isFair);
            Pacer = new ReconnectPacer(context, Handshakes);
        }

        public SimWorld World { get; }

        public HandshakeQueue Handshakes { get; }

        public ReconnectPacer Pacer { get; }

        public TimeSpan? Timeout { get; init; }

        /// <summary>Whether another client at the address makes calls on a connection that stays open.</summary>
        public bool HasNeighbor { get; init; } = true;

        public TimeSpan LongestDelay { get; private set; }

        /// <summary>Starts clients that connect for each call, and returns the durations of their sessions.</summary>
        public List<TimeSpan> Loop(int clients, Flow? flow, TimeSpan pause = default, int times = int.MaxValue)
        {
            List<TimeSpan> sessions = [];
            World.After(TimeSpan.Zero, () => _clients.AddRange(new int[clients].Select(async _ =>
            {
                for (int i = 0; i < times; i++)
                {
                    await Task.Delay(pause, World.Clock);
                    long start = World.Clock.GetTimestamp();
                    await ConnectAsync(flow);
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

        private async Task ConnectAsync(Flow? flow)
        {
            await Task.Delay(2 * _roundTrip, World.Clock);
            Pacer.OnHandshake(Address);
            Assert.Equal(EtcdError.None, await Handshakes.WaitAsync(Address, isFirst: true));
            await Task.Delay(_roundTrip, World.Clock);
            Assert.Equal(EtcdError.None, await Handshakes.WaitAsync(Address, isFirst: false));
            Pacer.OnOtherCall(Address, HasNeighbor ? new Flow("neighbor", "", "") : Greedy);
            long start = World.Clock.GetTimestamp();
            await (flow is null ? Task.CompletedTask : Pacer.WaitAsync(Address, flow.Value, Timeout));
            LongestDelay = new TimeSpan(Math.Max(LongestDelay.Ticks, World.Clock.GetElapsedTime(start).Ticks));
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
