using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using Netcd.Protocol.Rpc;

namespace Netcd.Client.Tests;

public sealed class TelemetryTests
{
    [Fact]
    public async Task A_call_is_a_span_that_the_server_can_go_on_with_and_a_duration()
    {
        string? parent = null;
        await using FakeMember member = await FakeMember.StartAsync(t => t.Unary(FakeMember.Put, PutRequest.Parser, (call, _) =>
        {
            parent = call.GetMetadata("traceparent");
            return new ValueTask<PutResponse?>(new PutResponse { Header = FakeMember.Header(2) });
        }));

        // The listeners are global, so other tests add to both collections while this one reads them.
        var spans = new ConcurrentQueue<Activity>();
        var methods = new ConcurrentQueue<object?>();
        using var caller = new Activity("caller");
        caller.SetIdFormat(ActivityIdFormat.W3C).Start();
        using var listener = new ActivityListener
        {
            ShouldListenTo = static source => source.Name == "Netcd.Client",
            Sample = static (ref _) => ActivitySamplingResult.AllDataAndRecorded,
            ActivityStopped = spans.Enqueue,
        };
        ActivitySource.AddActivityListener(listener);
        using var meters = new MeterListener { InstrumentPublished = static (instrument, l) => { if (instrument.Meter.Name == "Netcd.Client") { l.EnableMeasurementEvents(instrument); } } };
        meters.SetMeasurementEventCallback<double>((_, _, tags, _) =>
            methods.Enqueue(tags.ToArray().FirstOrDefault(static tag => tag.Key == "rpc.method").Value));
        meters.Start();
        await using var client = new EtcdClient(member.Endpoint);
        await client.PutAsync("a", "1");

        Activity span = Assert.Single(spans, s => s.TraceId == caller.TraceId);
        Assert.Equal("etcdserverpb.KV/Put", span.OperationName);
        Assert.Equal(span.Id, parent);
        Assert.Contains("Put", methods);
    }
}
