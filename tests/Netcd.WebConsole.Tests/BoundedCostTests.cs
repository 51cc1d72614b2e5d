using System.Text.Json;
using Google.Protobuf;
using Microsoft.Extensions.Time.Testing;
using Netcd.Client;
using Netcd.Diagnosis.Answers;
using Netcd.Testing;
using Netcd.TestSupport;
using Netcd.WebConsole.Answers;
using Netcd.WebConsole.Http;
using Netcd.WebConsole.Sessions;
using Netcd.WebConsole.Values;

namespace Netcd.WebConsole.Tests;

public sealed class BoundedCostTests
{
    [Fact]
    public async Task The_history_of_a_deleted_key_is_limited_in_size()
    {
        await using InMemoryEtcd etcd = await InMemoryEtcd.StartAsync();
        await using EtcdClient client = etcd.CreateClient(new EtcdClientOptions { RequestTimeout = null });
        for (int i = 0; i < 20; i++)
        {
            await client.PutAsync("a", new byte[1_000_000]);
        }

        await client.DeleteAsync("a");
        await using var console = new ConsoleClient(new ConsoleSettings(client.Options));

        JsonElement history = await console.GetAsync("history?key=YQ");

        Assert.InRange(history.GetProperty("changes").GetArrayLength(), 0, 17);
        Assert.False(history.GetProperty("isComplete").GetBoolean());
    }

    [Fact]
    public async Task Stalled_readers_block_only_large_responses_and_only_for_a_while()
    {
        var clock = new FakeTimeProvider();
        using var calls = new ExpensiveCalls(clock);
        Task AnswerAsync(ConsoleExchange exchange, int size) => calls.AnswerAsync(
            exchange, () => Task.FromResult<IAnswer>(new ErrorAnswer(new string('x', size), null, ""))).AsTask();
        Task[] stalled = [.. Enumerable.Range(0, 4).Select(_ => AnswerAsync(new StalledExchange(), 2 << 20))];

        await Soon.Async(AnswerAsync(new TestExchange("GET", "", "", null), 10));
        await Assert.ThrowsAsync<ConsoleException>(() => AnswerAsync(new StalledExchange(), 2 << 20));

        clock.Advance(TimeSpan.FromMinutes(1));
        await Soon.Async(Task.WhenAll(stalled));
        await AnswerAsync(new TestExchange("GET", "", "", null), 2 << 20);
    }

    [Fact]
    public async Task An_object_with_very_many_fields_is_decoded_in_time()
    {
        using var message = new MemoryStream();
        using (var output = new CodedOutputStream(message))
        {
            for (int field = 1; field <= 300_000; field++)
            {
                output.WriteTag(field, WireFormat.WireType.Varint);
                output.WriteInt32(0);
            }
        }

        // A search through the earlier fields for each field takes minutes.
        Assert.True(await Soon.Async(Task.Run(() => new ProtoYaml(new()).Write(message.ToArray(), null))));
    }

    private sealed class StalledExchange : ConsoleExchange
    {
        private readonly TaskCompletionSource _aborted = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public override string Method => "GET";

        public override string Path => "";

        public override string Query => "";

        public override bool IsTls => false;

        public override CancellationToken Aborted => default;

        public override string? Header(string name) => null;

        public override ValueTask<byte[]?> ReadBodyAsync(int limit) => default;

        public override void SetHeader(string name, string value)
        {
        }

        public override ValueTask WriteAsync(int status, string contentType, ReadOnlyMemory<byte> body) =>
            new(_aborted.Task);

        public override ValueTask BeginAsync(string contentType) => default;

        public override ValueTask SendAsync(ReadOnlyMemory<byte> piece) => default;

        public override void Abort() => _aborted.SetResult();
    }
}
