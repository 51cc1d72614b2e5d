using System.Collections.Concurrent;
using System.Reflection;
using System.Text.Json.Serialization;
using Netcd.Client.Kv;
using Netcd.Testing;
using Netcd.TestSupport;

namespace Netcd.Client.Tests.Applications;

/// <summary>Calls that look harmless must not lose, merge or leak data.</summary>
public sealed partial class SlipTests : IAsyncLifetime
{
    private readonly ConcurrentQueue<string> _errors = [];
    private InMemoryEtcd _cluster = null!;
    private EtcdClient _etcd = null!;

    public async Task InitializeAsync()
    {
        _cluster = await InMemoryEtcd.StartAsync();
        _etcd = _cluster.CreateClient(
            new() { RequestTimeout = null, OnBackgroundError = (what, cause) => _errors.Enqueue($"{what} {cause}") });
    }

    public async Task DisposeAsync()
    {
        await _etcd.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [Fact]
    public void Every_call_that_reads_a_range_warns_about_a_string()
    {
        Type[] types = [typeof(IEtcdClient), typeof(EtcdClient), typeof(IAtomicScope), typeof(EtcdClientExtensions)];
        MethodInfo[] methods = [.. types.SelectMany(static type => type.GetMethods())];

        // Deleting and watching one key are common, so these calls accept a string.
        IEnumerable<MethodInfo> silent = methods
            .Where(static method => Parameters(method).Contains(typeof(KeyRange)))
            .Where(static method => method.Name is not ("DeleteAsync" or "WatchAsync"))
            .Where(method => !methods.Any(other => other.IsDefined(typeof(ObsoleteAttribute))
                && Signature(other) == Signature(method).Replace(nameof(KeyRange), nameof(String))));

        Assert.Empty(silent.Select(Signature));

        static IEnumerable<Type> Parameters(MethodInfo method) => method.GetParameters().Select(p => p.ParameterType);
        static string Signature(MethodInfo method) =>
            $"{method.DeclaringType}.{method.Name}({string.Join(',', Parameters(method).Select(type => type.Name))})";
    }

    [Fact]
    public async Task An_empty_prefix_deletes_nothing_outside_a_namespace()
    {
        await _etcd.CommitAsync(new EtcdTransaction().Put("a/1", "x").Put("b/1", "x"));

        await Assert.ThrowsAsync<ArgumentException>(() => _etcd.DeleteAsync(EtcdKeys.Prefix("")));
        await Assert.ThrowsAsync<ArgumentException>(() => _etcd.DeleteAsync(EtcdKeys.From("")));
        await Assert.ThrowsAsync<ArgumentException>(() => _etcd.Kv.DeleteAsync(EtcdKeys.Prefix("")));
        await Assert.ThrowsAsync<ArgumentException>(
            () => _etcd.CommitAsync(new EtcdTransaction().Delete(EtcdKeys.Prefix(""))));

        Assert.Equal(2, await _etcd.CountAsync(EtcdKeys.Prefix("")));
        Assert.Equal(1, await _etcd.WithNamespace("a/").DeleteAsync(EtcdKeys.Prefix("")));
        Assert.Equal(1, await _etcd.DeleteAsync(EtcdKeys.All));
    }

    [Fact]
    public async Task A_conditional_write_keeps_the_time_to_live()
    {
        await _etcd.PutAsync("k", "1", new PutOptions { TimeToLive = TimeSpan.FromHours(1) });
        EtcdEntry before = (await _etcd.GetAsync("k"))!;

        Assert.True(await _etcd.TryPutAsync("k", "2", before.Revision));

        Assert.Equal(before.LeaseId, (await _etcd.GetAsync("k"))!.LeaseId);
        Assert.False(await _etcd.TryPutAsync("missing", "2", before.Revision));
        Assert.True(await _etcd.TryPutAsync("missing", "2", 0));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_atomic_change_keeps_the_time_to_live_unless_it_deletes_the_key(bool deletes)
    {
        await _etcd.PutAsync("k", "1", new PutOptions { TimeToLive = TimeSpan.FromHours(1) });

        await _etcd.AtomicallyAsync(async scope =>
        {
            string value = (await scope.GetAsync("k"))!.Value;
            if (deletes)
            {
                scope.Delete("k");
            }

            scope.Put("k", value + "1");
        });

        Assert.Equal(deletes, (await _etcd.GetAsync("k"))!.LeaseId == 0);
    }

    [Fact]
    public async Task Revision_zero_neither_passes_a_fence_nor_counts_as_a_deletion()
    {
        Assert.False((await _etcd.CommitAsync(new EtcdTransaction().IfCreatedAt("lock", 0).Put("k", "v"))).Succeeded);
        Assert.False(await _etcd.TryDeleteAsync("missing", 0));
    }

    [Fact]
    public async Task A_committed_transaction_can_be_repeated_but_not_extended()
    {
        EtcdTransaction write = new EtcdTransaction().Put("a", "1");
        await _etcd.CommitAsync(write);

        Assert.Throws<InvalidOperationException>(() => write.Put("b", "2"));
        Assert.Throws<InvalidOperationException>(() => write.IfMissing("b"));
        Assert.Throws<InvalidOperationException>(() => write.ElsePut("b", "2"));
        Assert.True((await _etcd.CommitAsync(write)).Succeeded);
    }

    [Fact]
    public async Task A_mirror_keeps_keys_apart_that_are_not_UTF8()
    {
        byte[][] keys = [[(byte)'b', 0xfe], [(byte)'b', 0xff], [.. "b\uFFFD"u8], [.. "bé"u8, 0xc3]];
        await Task.WhenAll(keys.Select(key => _etcd.PutAsync(key, "v")));
        await using EtcdMirror<string> mirror = await _etcd.MirrorAsync(EtcdKeys.Prefix("b"));
        Assert.Equal(4, mirror.Count);

        await _etcd.DeleteAsync(keys[0]);

        await Soon.TrueAsync(() => mirror.Count == 3);
        Assert.True(mirror.ContainsKey("b\uFFFD") && mirror.ContainsKey("b\uDCFF") && mirror.ContainsKey("bé\uDCC3"));
    }

    [Fact]
    public async Task Invalid_JSON_is_reported_with_its_position_and_without_its_text()
    {
        await using EtcdMirror<Stage> mirror =
            await _etcd.MirrorJsonAsync(EtcdKeys.Prefix("s/"), StageJson.Default.Stage);

        await _etcd.PutAsync("s/1", """{ "Name": test, "Password": "hunter2" }""");

        await Soon.TrueAsync(() => !_errors.IsEmpty);
        Exception thrown =
            await Assert.ThrowsAsync<InvalidDataException>(() => _etcd.GetJsonAsync("s/1", StageJson.Default.Stage));
        Assert.All([_errors.Single(), thrown.ToString()], static text =>
        {
            Assert.Contains("s/1", text);
            Assert.Contains("line 1", text);
            Assert.DoesNotContain("hunter2", text);
        });
    }

    [Fact]
    public async Task A_mirror_starts_without_an_unreadable_value_and_is_stale_until_it_is_corrected()
    {
        await _etcd.CommitAsync(new EtcdTransaction().Put("p/tea", "3").Put("p/coffee", "3,50"));

        await using EtcdMirror<int> mirror =
            await _etcd.MirrorAsync(EtcdKeys.Prefix("p/"), static entry => int.Parse(entry.Value));

        Assert.Equal(["p/tea"], mirror.Keys);
        Assert.Contains("p/coffee", Assert.Single(_etcd.StaleMirrors));
        Assert.Contains("p/coffee", Assert.Single(_errors));
        Assert.DoesNotContain("3,50", _errors.Single());
        await _etcd.PutAsync("p/coffee", "4");
        await Soon.TrueAsync(() => mirror.Count == 2 && _etcd.StaleMirrors.Count == 0);
    }

    [Theory]
    [InlineData("http://shop:hunter2@127.0.0.1:1")]
    [InlineData("shop:hunter2@127.0.0.1:1")]
    [InlineData("http://shop:hunter2,more@127.0.0.1:1")]
    [InlineData("http://127.0.0.1:1;User=shop;Password=hunter2")]
    [InlineData("http://127.0.0.1:1/;Password=hunter2")]
    [InlineData("unix://etcd.sock;Password=hunter2")]
    public void An_endpoint_with_a_password_is_refused_without_repeating_it(string endpoints)
    {
        var options = new EtcdClientOptions { Endpoints = endpoints.Split(',') };

        Exception thrown = Assert.Throws<ArgumentException>(() => new EtcdClient(options));

        Assert.DoesNotContain("hunter2", $"{thrown} {options}");
    }

    private sealed record Stage(string Name);

    [JsonSerializable(typeof(Stage))]
    private sealed partial class StageJson : JsonSerializerContext;
}
