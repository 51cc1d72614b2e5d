using System.Text;
using Netcd.Etcd.Init;
using Netcd.Server.Logging;
using Netcd.TestSupport;

namespace Netcd.Etcd.Tests.Init;

/// <summary><c>etcd init</c> never writes a certificate or an address that the cluster cannot use.</summary>
public sealed class ExistingClusterTests : IDisposable
{
    private readonly TempFolder _temp = new();

    public void Dispose() => _temp.Dispose();

    [Theory]
    [InlineData("--user=alice")]
    [InlineData("d=10.0.0.4")]
    public void A_missing_CA_is_requested_and_not_created(string argument)
    {
        Assert.Equal("", Init("out", "a=10.0.0.1"));
        Directory.Move(_temp["out/ca"], _temp["safe"]);
        AssertRefused("ca back", argument);

        Directory.Delete(_temp["out/a"], recursive: true);
        AssertRefused("ca back", argument);

        Directory.Move(_temp["safe"], _temp["out/ca"]);
        Assert.Equal("", Init("out", argument));
    }

    [Fact]
    public void The_CA_of_another_cluster_is_refused()
    {
        Assert.Equal("", Init("out", "a=10.0.0.1") + Init("other", "a=10.0.0.1"));
        Directory.Delete(_temp["out/ca"], recursive: true);
        Directory.Move(_temp["other/ca"], _temp["out/ca"]);
        AssertRefused("is not the CA in", "--user=alice");
    }

    [Theory]
    [InlineData("clients/app")]
    [InlineData("b")]
    public void A_directory_that_missed_the_replacement_of_the_CA_is_named(string directory)
    {
        string[] cluster = ["--user=app", "a=10.0.0.1", "b=10.0.0.2"];
        Assert.Equal("", Init("out", cluster) + Init("old", cluster));
        Directory.Delete(_temp["out/" + directory], recursive: true);
        Directory.Move(_temp["old/" + directory], _temp["out/" + directory]);

        AssertRefused($"Move {_temp["out/" + directory]} out of", "--user=app");

        Directory.Move(_temp["out/" + directory], _temp["aside"]);
        Assert.Equal("", Init("out", "--user=app"));
    }

    [Theory]
    [InlineData("192.168.001.010")]
    [InlineData("10.0.1")]
    [InlineData("0x0a.0.0.1")]
    public void An_ambiguous_address_is_refused(string address) => AssertRefused("is ambiguous", "a=" + address);

    private void AssertRefused(string error, string argument)
    {
        string[] before = Files();
        Assert.Contains(error, Init("out", argument), StringComparison.Ordinal);
        Assert.Equal(before, Files());
    }

    private string[] Files() => Directory.GetFileSystemEntries(_temp.Path, "*", SearchOption.AllDirectories);

    /// <summary>Returns the error output.</summary>
    private string Init(string directory, params string[] arguments)
    {
        using var error = new MemoryStream();
        var command = new InitCommand(new StandardStreams(Stream.Null, error));
        Assert.Equal(command.Run(["init", "--dir", _temp[directory], .. arguments]) != 0, error.Length > 0);
        return Encoding.UTF8.GetString(error.ToArray());
    }
}
