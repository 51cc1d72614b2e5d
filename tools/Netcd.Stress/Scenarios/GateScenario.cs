using Netcd.Core.Runtime.Lifecycle;
using Netcd.Core.Runtime.Scheduling;
using Netcd.Stress.Probes;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;

namespace Netcd.Stress.Scenarios;

/// <summary>
/// Queues requests at a gate while other threads make just enough room for them, and let some of them expire. Every
/// request must be resumed exactly once, and none may be admitted without room.
/// </summary>
internal static class GateScenario
{
    public static void Run(Round round)
    {
        var gate = new TokenGate(round);
        round.Repeat(() =>
        {
            Request[] requests = [.. Enumerable.Range(0, round.Random.Next(1, 5)).Select(_ => new Request(round))];
            int half = round.Random.Next(requests.Length);
            bool expires = round.Random.Next(4) == 0;
            Round.Together(
                () => Array.ForEach(requests[..half], request => request.WaitAt(gate)),
                () => Array.ForEach(requests[half..], request => request.WaitAt(gate)),
                () => Array.ForEach(requests, _ => gate.AddToken()),
                () => gate.Expire(expires ? TimeSpan.Zero : TimeSpan.FromDays(1), onlyWrites: false));
            round.Await("a request that has room", () => requests.All(static request => request.IsResumed));
            round.Check(gate.Waiting == 0, "an empty gate counts waiting requests");
            gate.RemoveTokens();
        });
    }

    private sealed class Request(Round round)
    {
        private readonly Flow _flow = new($"{round.Random.Next(2)}", "", "");
        private int _resumes;

        public bool IsResumed => Volatile.Read(ref _resumes) > 0;

        public void WaitAt(FairGate gate) => gate.WaitAsync(default, _flow).OnCompleted(() =>
            round.Check(Interlocked.Increment(ref _resumes) == 1, "a request was resumed twice"));
    }

    private sealed class TokenGate(Round round) : FairGate(NewContext(round))
    {
        private int _tokens;

        protected override bool HasRoom => ThenPause(Volatile.Read(ref _tokens)) > 0;

        public void AddToken()
        {
            ThenPause(Interlocked.Increment(ref _tokens));
            Wake();
        }

        public void RemoveTokens() => Volatile.Write(ref _tokens, 0);

        protected override void Run(Ticket waiter)
        {
            round.Check(ThenPause(Interlocked.Decrement(ref _tokens)) >= 0, "a request was admitted without room");
            base.Run(waiter);
        }

        private static int ThenPause(int tokens)
        {
            PauseSchedule.VisitScenario();
            return tokens;
        }

        private static GateContext NewContext(Round round)
        {
            var metrics = new MetricRegistry();

            // A small queue refuses its third request.
            long queueBytes = Ticket.CallBytes * (round.Random.Next(4) == 0 ? 2 : 100);
            return new GateContext(
                TimeProvider.System,
                IsFair: true,
                new QueueMemory(() => queueBytes),
                metrics.Histogram("waits", "Waits.", [1]),
                metrics.Counter("refusals", "Refusals."),
                new FlowTotals(),
                new MaintenancePace(TimeProvider.System, isOn: true, metrics),
                new MemberTasks(NullLog.Instance, round.Fail));
        }
    }
}
