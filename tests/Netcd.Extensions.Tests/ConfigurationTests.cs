using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Primitives;
using Netcd.Client;
using Netcd.Extensions.Tests.Support;
using Netcd.TestSupport;

namespace Netcd.Extensions.Tests;

public sealed class ConfigurationTests(RunningMember member) : IClassFixture<RunningMember>
{
    [Fact]
    public async Task Keys_are_settings_and_follow_transactions_as_a_whole()
    {
        await member.Client.PutAsync("keys/Logging/LogLevel/Default", "Information");
        await member.Client.PutAsync("keys/Host:Name", "a");
        await member.Client.PutAsync("keys/Host:Port", "1");
        await member.Client.PutAsync("keysmith", "somebody else");
        using var configuration = new ConfigurationManager();
        configuration["ConnectionStrings:etcd"] = member.Url;
        configuration.AddEtcd("keys");

        Assert.Equal("Information", configuration["Logging:LogLevel:Default"]);
        Assert.Equal(["Host", "Logging"], configuration.GetChildren().Select(static child => child.Key).Except(["ConnectionStrings"]));

        var seen = new List<string>();
        using IDisposable listening = ChangeToken.OnChange(((IConfiguration)configuration).GetReloadToken, () => seen.Add($"{configuration["Host:Name"]}{configuration["Host:Port"]}"));
        await member.Client.CommitAsync(new EtcdTransaction().Put("keys/Host:Name", "b").Put("keys/Host:Port", "2"));
        await Soon.TrueAsync(() => configuration["Host:Port"] == "2");
        await member.Client.DeleteAsync("keys/Host:Port");
        await Soon.TrueAsync(() => seen.Count == 2);
        Assert.Equal(["b2", "b"], seen);
    }

    [Fact]
    public async Task A_key_can_hold_a_whole_file()
    {
        await member.Client.PutAsync("file.json", """{ "List": [1, 2], "Deep": { "Flag": true } }""");
        var problems = new List<string>();
        using var configuration = new ConfigurationManager();
        configuration["ConnectionStrings:etcd"] = member.Url;
        configuration.AddEtcdJson("file.json", options => options.OnProblem = problems.Add);
        Assert.Equal(("2", "True"), (configuration["List:1"], configuration["Deep:Flag"]));

        await member.Client.PutAsync("file.json", """{ "List": [1, 2""");
        await Soon.TrueAsync(() => problems.Count == 1);
        Assert.StartsWith(
            "The configuration \"file.json\" has a change that is ignored: its value is not a JSON object: ",
            problems[0]);
        Assert.Equal("2", configuration["List:1"]);

        await member.Client.PutAsync("file.json", """{ "List": [7] }""");
        await Soon.TrueAsync(() => configuration["List:0"] == "7");
        Assert.Null(configuration["List:1"]);
    }

    [Fact]
    public async Task An_application_starts_with_its_last_good_copy_and_catches_up()
    {
        using var folder = new TempFolder();
        string file = Path.GetFullPath(folder["cache/settings.json"]);
        await member.Client.PutAsync("offline/Color", "red");
        Build(new Wire(member.Url), file).Dispose();
        Assert.Equal(["settings.json"], Directory.GetFiles(folder["cache"]).Select(Path.GetFileName));
        if (!OperatingSystem.IsWindows())
        {
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(file));
        }

        await member.Client.PutAsync("offline/Color", "blue");
        var wire = new Wire(member.Url);
        wire.Cut();
        var log = new MemoryLog();
        using ConfigurationManager configuration = Build(wire, file);
        Assert.Equal("red", configuration["Color"]);

        // The log comes later than the configuration and is told all the same.
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings { Configuration = configuration });
        builder.Logging.Services.AddSingleton<Microsoft.Extensions.Logging.ILoggerProvider>(log);
        builder.Services.AddEtcdClient(configure: _ => wire.Options);
        using IHost host = builder.Build();
        await host.StartAsync();
        Assert.True(log.Has($"Warning The configuration \"offline/\" cannot be read from etcd: "), log.ToString());
        Assert.True(log.Has($"The application starts with the copy {file} from "), log.ToString());

        wire.Mend();
        await Soon.TrueAsync(() => configuration["Color"] == "blue");
    }

    [Fact]
    public void Without_cluster_and_copy_the_error_tells_the_reason()
    {
        using var away = new DeadPort();
        using var configuration = new ConfigurationManager();
        configuration["ConnectionStrings:etcd"] = away.Endpoint;
        InvalidDataException e = Assert.Throws<InvalidDataException>(() => configuration.AddEtcd("away", static options => options.StartTimeout = TimeSpan.FromSeconds(2)));
        Assert.Contains($"cannot be read from etcd: no response within 2 s ({away.Endpoint}: ", e.Message);

        var problems = new List<string>();
        configuration.AddEtcd("away", options => (options.StartTimeout, options.Optional, options.OnProblem) = (TimeSpan.FromMilliseconds(50), true, problems.Add));
        Assert.EndsWith("The application starts without it.", Assert.Single(problems));
    }

    [Fact]
    public void A_file_that_is_not_there_is_an_error()
    {
        var configuration = new ConfigurationBuilder().AddInMemoryCollection([new("ConnectionStrings:etcd", member.Url)]).AddEtcdJson("missing.json");
        Assert.Equal(
            "The configuration \"missing.json\" cannot be read from etcd: the key does not exist.",
            Assert.Throws<InvalidDataException>(() => configuration.Build()).Message);
    }

    [Fact]
    public async Task Several_parts_can_come_from_etcd()
    {
        await member.Client.CommitAsync(new EtcdTransaction().Put("common/A", "common").Put("common/B", "common").Put("own/A", "own"));
        IConfigurationRoot configuration = new ConfigurationBuilder().AddInMemoryCollection([new("ConnectionStrings:etcd", member.Url)]).AddEtcd("common").AddEtcd("own").Build();
        using (configuration as IDisposable)
        {
            Assert.Equal(("own", "common"), (configuration["A"], configuration["B"]));
        }
    }

    [Fact]
    public async Task Settings_that_shall_not_change_are_read_again_when_asked_for()
    {
        await member.Client.PutAsync("still/A", "1");
        IConfigurationRoot configuration = new ConfigurationBuilder()
            .AddEtcd("still", options => (options.ReloadOnChange, options.Client) = (false, () => new EtcdClient(member.Url)))
            .Build();
        await member.Client.PutAsync("still/A", "2");
        Assert.Equal("1", configuration["A"]);
        configuration.Reload();
        Assert.Equal("2", configuration["A"]);
    }

    private static ConfigurationManager Build(Wire wire, string file)
    {
        var configuration = new ConfigurationManager();
        configuration.AddEtcd("offline/", options =>
        {
            options.Client = () => new EtcdClient(wire.Options);
            options.LastGoodCopy = file;
            options.StartTimeout = TimeSpan.FromSeconds(File.Exists(file) ? 0.5 : 30);
        });
        return configuration;
    }
}
