using Netcd.Core.Runtime.Lifecycle;
using Netcd.Core.Runtime.World;
using Netcd.Primitives;
using Netcd.Telemetry.Metrics;

namespace Netcd.Core.Runtime.Scheduling;

/// <summary>The queues in which requests wait for a member's resources. Thread-safe.</summary>
internal sealed class RequestScheduler
{
    /// <summary>A follower needs a connection to the leader for each lease call that it forwards.</summary>
    public const int MaxForwards = 256;

    /// <summary>The JSON gateway's client holds 32 KiB for each call whose headers it has not sent yet.</summary>
    public const int MaxOpenings = 64;

    /// <summary>A response reserves at most this much of <see cref="Conversions"/>.</summary>
    public const long LargestConversion = 8 << 20;

    /// <summary>
    /// A container can see far more processors than it gets. With a busy thread for each, small calls would then wait
    /// for seconds.
    /// </summary>
    public const int MaxProcessors = 16;

    /// <summary>Creates the queues and registers their metrics.</summary>
    /// <param name="world">Provides the clock, the memory limit and the number of processors.</param>
    /// <param name="pace">The pace of maintenance. If it is off, only the bounds on memory are kept.</param>
    /// <param name="passwordThreads">The number of passwords that are checked at the same time.</param>
    /// <param name="voters">Returns the number of voters, which share the capacity for writes.</param>
    /// <param name="metrics">The registry for the metrics.</param>
    /// <param name="tasks">Runs the workers of the queues.</param>
    public RequestScheduler(
        IWorld world, MaintenancePace pace, int passwordThreads, Func<int> voters, MetricRegistry metrics,
        MemberTasks tasks)
    {
        (World, IsFair, Maintenance) = (world, pace.IsOn, pace);
        int processors = Math.Min(world.ProcessorCount, MaxProcessors);
        var waiting = new QueueMemory(Share(MemoryPlan.Queues));
        MetricFamilyOf<Histogram> waits = metrics.Histograms(
            "netcd_queue_wait_seconds",
            "Time in seconds that queued requests waited for a resource.",
            Histogram.ExponentialBounds(0.001, 10, 5),
            "queue");
        MetricFamilyOf<Counter> refusals = metrics.Counters(
            "netcd_queue_refused_requests_total",
            "Total number of requests rejected because their queue was full.",
            "queue");
        Writes = new WriteWindow(ContextOf("writes"), Share(MemoryPlan.Proposals), voters);
        Work = new HeavyWork(ContextOf("cpu"), processors);
        Logins = new ResourcePool(ContextOf("logins"), () => 2 * passwordThreads) { HasSpare = false };
        Hashes = new ResourcePool(ContextOf("hashes"), () => processors) { HasSpare = false };
        Forwards = new ResourcePool(ContextOf("forwards"), static () => MaxForwards) { HasSpare = false };
        LeaseLists = new ResourcePool(ContextOf("leases"), static () => MaxForwards / 4) { HasSpare = false };
        Openings = new ResourcePool(ContextOf("gateway"), static () => MaxOpenings) { HasSpare = false };
        Conversions = new ResourcePool(ContextOf("json"), () => 2 * LargestConversion * processors);
        Uploads = new ResourcePool(ContextOf("uploads"), Share(MemoryPlan.Uploads));
        Bodies = new ResourcePool(ContextOf("bodies"), Share(MemoryPlan.Bodies));
        Decoding = new ResourcePool(ContextOf("decoding"), Share(MemoryPlan.Decoding));
        SlowUploads = new SlowUploads(ContextOf("slow-uploads"), Share(MemoryPlan.SlowUploads));
        Turns = new TurnTimer(world.Clock);
        Outage = new LeaderOutage(world.Clock);
        Responses = new ResourcePool(ContextOf("responses"), Share(MemoryPlan.Responses));
        metrics.GaugesFrom("netcd_queued_requests", "The number of requests that wait for a resource.", ["queue"], () =>
        [
            new(["cpu"], Work.Waiting), new(["logins"], Logins.Waiting), new(["responses"], Responses.Waiting),
            new(["uploads"], Uploads.Waiting), new(["writes"], Writes.Waiting), new(["bodies"], Bodies.Waiting),
            new(["decoding"], Decoding.Waiting), new(["hashes"], Hashes.Waiting),
            new(["leases"], LeaseLists.Waiting), new(["forwards"], Forwards.Waiting),
            new(["gateway"], Openings.Waiting), new(["json"], Conversions.Waiting),
        ]);
        metrics.GaugesFrom("netcd_reserved_bytes", "Bytes of memory that running requests have reserved.", ["queue"],
            () =>
            [
                new(["bodies"], Bodies.Used), new(["responses"], Responses.Used), new(["uploads"], Uploads.Used),
                new(["writes"], Writes.Used), new(["slow-uploads"], SlowUploads.Used), new(["decoding"], Decoding.Used),
            ]);
        metrics.GaugesFrom("netcd_capacity_bytes", "Bytes of memory that running requests may reserve.", ["queue"],
            () =>
            [
                new(["bodies"], Bodies.Capacity), new(["responses"], Responses.Capacity),
                new(["uploads"], Uploads.Capacity), new(["writes"], Writes.Size),
                new(["slow-uploads"], SlowUploads.Capacity), new(["decoding"], Decoding.Capacity),
            ]);

        Func<long> Share(MemoryShare share) => () => world.BytesOf(share);

        GateContext ContextOf(string queue) =>
            new(world.Clock, IsFair, waiting, waits.With(queue), refusals.With(queue), Totals, Maintenance, tasks);
    }

    public IWorld World { get; }

    public bool IsFair { get; }

    /// <summary>The part of a write's response that the apply loop copies. It refers to the rest.</summary>
    public int InlineResponseBytes => (int)Math.Min(World.AvailableMemory / 16384, 64 << 10);

    public FlowTotals Totals { get; } = new();

    public MaintenancePace Maintenance { get; }

    public WriteWindow Writes { get; }

    /// <summary>Runs scans, sorts and TLS handshakes.</summary>
    public HeavyWork Work { get; }

    /// <summary>The passwords that are being checked, and the next one for each thread.</summary>
    public ResourcePool Logins { get; }

    /// <summary>The threads that hash the database for clients.</summary>
    public ResourcePool Hashes { get; }

    /// <summary>The renewals and TTL queries that a follower is forwarding to the leader.</summary>
    public ResourcePool Forwards { get; }

    /// <summary>The long lists of a lease's keys, which must leave most of <see cref="Forwards"/> free.</summary>
    public ResourcePool LeaseLists { get; }

    /// <summary>The gRPC calls that the JSON gateway is opening.</summary>
    public ResourcePool Openings { get; }

    /// <summary>The large ranges that are being converted to JSON, in bytes plus a surcharge for each key.</summary>
    public ResourcePool Conversions { get; }

    /// <inheritdoc cref="MemoryPlan.Uploads"/>
    public ResourcePool Uploads { get; }

    /// <inheritdoc cref="MemoryPlan.Bodies"/>
    public ResourcePool Bodies { get; }

    /// <inheritdoc cref="MemoryPlan.Decoding"/>
    public ResourcePool Decoding { get; }

    /// <inheritdoc cref="MemoryPlan.SlowUploads"/>
    public SlowUploads SlowUploads { get; }

    public TurnTimer Turns { get; }

    public LeaderOutage Outage { get; }

    /// <inheritdoc cref="MemoryPlan.Responses"/>
    public ResourcePool Responses { get; }

    /// <summary>Ends the writes that have waited for longer than a limit with a timeout.</summary>
    /// <remarks>
    /// A request that waits to be received may not be a write, and its timeout has not begun. Without a leader, such
    /// requests time out too, because each batch of them would hold the memory for one more timeout.
    /// </remarks>
    public void Expire(TimeSpan limit, bool hasLeader)
    {
        Writes.Expire(limit, onlyWrites: true);
        Responses.Expire(limit, onlyWrites: true);
        Outage.OnTick(hasLeader, limit);
        if (!hasLeader)
        {
            Uploads.Expire(limit, onlyWrites: false);
            Bodies.Expire(limit, onlyWrites: false);
            Decoding.Expire(limit, onlyWrites: false);
            LeaseLists.Expire(limit, onlyWrites: false);
        }
    }
}
