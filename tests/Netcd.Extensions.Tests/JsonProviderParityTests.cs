using System.Collections.Concurrent;
using System.Text;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Primitives;
using Netcd.Extensions.Configuration;
using Netcd.Extensions.Tests.Support;
using Netcd.TestSupport;

namespace Netcd.Extensions.Tests;

/// <summary>The etcd provider behaves like the JSON provider.</summary>
public sealed class JsonProviderParityTests(RunningMember member) : IClassFixture<RunningMember>
{
    [Fact]
    public async Task Nulls_and_empty_containers_override_earlier_sources()
    {
        const string json = """{ "Proxy": null, "Hosts": [], "Tags": ["a", null], "Empty": {}, "Deep": { "A": 1 } }""";
        await member.Client.PutAsync("nulls.json", json);

        using var expected = (ConfigurationRoot)Earlier().AddJsonStream(StreamOf(json)).Build();
        using var actual = (ConfigurationRoot)Earlier().AddEtcdJson("nulls.json", Patient).Build();

        Assert.Equal(expected.AsEnumerable(), actual.AsEnumerable());

        IConfigurationBuilder Earlier() => Connected().AddInMemoryCollection([new("Proxy", "old"), new("Deep", "old")]);
    }

    [Fact]
    public async Task A_stream_can_hold_the_connection_string_and_other_settings()
    {
        await member.Client.PutAsync("stream/B", "2");
        Stream stream = StreamOf($$"""{ "A": 1, "ConnectionStrings": { "etcd": "{{member.Url}}" } }""");

        using var settings = (ConfigurationRoot)new ConfigurationBuilder()
            .AddJsonStream(stream).AddEtcd("stream", Patient).AddEtcd("stream/more", Patient).Build();

        Assert.Equal(("1", "2"), (settings["A"], settings["B"]));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Reload_returns_with_the_current_values(bool follows)
    {
        string prefix = $"reload-{follows}/";
        using var settings = (ConfigurationRoot)Connected().AddEtcd(prefix, options =>
        {
            Patient(options);
            options.ReloadOnChange = follows;
        }).Build();

        for (int i = 0; i < 20; i++)
        {
            await member.Client.PutAsync(prefix + "A", $"{i}");
            settings.Reload();
            Assert.Equal($"{i}", settings["A"]);
        }
    }

    [Fact]
    public async Task Reload_throws_for_invalid_JSON_and_keeps_following()
    {
        await member.Client.PutAsync("broken.json", """{ "A": 1 }""");
        using var settings = (ConfigurationRoot)Connected().AddEtcdJson("broken.json", Patient).Build();
        await member.Client.PutAsync("broken.json", "{");

        Assert.Throws<InvalidDataException>(settings.Reload);

        Assert.Equal("1", settings["A"]);
        await member.Client.PutAsync("broken.json", """{ "A": 2 }""");
        await Soon.TrueAsync(() => settings["A"] == "2");
    }

    [Fact]
    public async Task A_value_that_fails_to_bind_is_reported_once_and_not_saved()
    {
        using var folder = new TempFolder();
        await member.Client.PutAsync("bind/Limit", "1");
        ConcurrentQueue<string?> problems = [], reloads = [];
        using var settings = (ConfigurationRoot)Connected().AddEtcd("bind", options =>
        {
            Patient(options);
            (options.LastGoodCopy, options.OnProblem) = (folder["copy.json"], problems.Enqueue);
        }).Build();
        using IDisposable binding = ChangeToken.OnChange(settings.GetReloadToken, () =>
        {
            reloads.Enqueue(settings["Limit"]);
            settings.GetValue<int>("Limit");
        });

        await member.Client.PutAsync("bind/Limit", "ten");
        await Soon.TrueAsync(() => !problems.IsEmpty);
        Assert.DoesNotContain("ten", File.ReadAllText(folder["copy.json"]));
        await member.Client.PutAsync("bind/Limit", "10");

        await Soon.TrueAsync(() => reloads.Contains("10"));
        Assert.Equal(["ten", "10"], reloads);
        Assert.Single(problems);
    }

    private static void Patient(EtcdConfigurationOptions options) => options.StartTimeout = TimeSpan.FromMinutes(2);

    private static MemoryStream StreamOf(string json) => new(Encoding.UTF8.GetBytes(json));

    private IConfigurationBuilder Connected() => new ConfigurationBuilder().AddInMemoryCollection(
        [new("ConnectionStrings:etcd", member.Url), new("etcd:RequestTimeout", "00:02:00")]);
}
