using System.Text.Json;
using Netcd.TestSupport;

namespace Netcd.Packages.Tests;

/// <summary>The first minutes of somebody who installs the packages.</summary>
[Collection(nameof(UserMachine))]
public sealed class UserTests(UserMachine machine)
{
    [ExtendedFact]
    public async Task The_example_of_the_client_runs_against_the_server_that_is_a_tool()
    {
        machine.Dotnet("tool", "install", "etcd", "--version", UserMachine.Version, "--tool-path", machine["tools"], "--source", machine.Packages);
        await using EtcdProcess server = await EtcdProcess.StartAsync(machine["tools/etcd"]);

        machine.Dotnet("new", "console", "--output", machine["app"]);
        machine.Dotnet("add", machine["app"], "package", "Netcd.Client", "--version", UserMachine.Version);
        File.WriteAllText(machine["app/Program.cs"], Example("Netcd.Client").Replace("http://127.0.0.1:2379", server.ClientUrl, StringComparison.Ordinal));
        Assert.Equal("hello\ngreetings/en = hello\ngreetings/fr = bonjour\n", machine.Dotnet("run", "--project", machine["app"]));

        JsonElement runtime = JsonDocument.Parse(File.ReadAllText(Directory.GetFiles(machine["app/bin"], "app.runtimeconfig.json", SearchOption.AllDirectories).Single())).RootElement;
        Assert.Equal("Microsoft.NETCore.App", runtime.GetProperty("runtimeOptions").GetProperty("framework").GetProperty("name").GetString());
    }

    [ExtendedFact]
    public void The_example_of_a_test_with_a_cluster_in_memory_passes()
    {
        Directory.CreateDirectory(machine["tests"]);
        File.WriteAllText(machine["tests/GreetingTests.cs"], Example("Netcd.Testing"));
        // Test frameworks of the versions that are restored here; `dotnet new xunit` would fetch others.
        string References(params string[] names) => string.Concat(names.Select(static name => $"""<PackageReference Include="{name}" Version="{UserMachine.RestoredVersion(name)}" />"""));
        File.WriteAllText(machine["tests/tests.csproj"], $"""
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup><TargetFramework>net10.0</TargetFramework><ImplicitUsings>enable</ImplicitUsings><Nullable>enable</Nullable></PropertyGroup>
              <ItemGroup>
                <PackageReference Include="Netcd.Testing" Version="{UserMachine.Version}" />
                {References("Microsoft.NET.Test.Sdk", "xunit", "xunit.runner.visualstudio")}
                <Using Include="Xunit" />
              </ItemGroup>
            </Project>
            """);
        Assert.Contains("Passed:     1", machine.Dotnet("test", machine["tests"]), StringComparison.Ordinal);
    }

    [ExtendedFact]
    public void Tools_run_without_being_installed()
    {
        foreach (string tool in (string[])["etcd", "etcdctl", "etcdutl"])
        {
            string said = machine.Dotnet("dnx", $"{tool}@{UserMachine.Version}", "--yes", "--source", machine.Packages, "--", tool == "etcd" ? "--version" : "version");
            Assert.StartsWith($"{tool} ", said, StringComparison.OrdinalIgnoreCase);
        }
    }

    [ExtendedFact]
    public void A_clone_of_the_repository_gives_the_same_packages()
    {
        // The clone gets the uncommitted changes too, so that both packages are always made of the same sources.
        machine.Git("clone", "--quiet", RepositoryPaths.Root, machine["clone"]);
        string files = machine.Git("-C", RepositoryPaths.Root, "ls-files", "-z", "-co", "--exclude-standard");
        machine.Git("-C", machine["clone"], "rm", "-rq", ".");
        foreach (string file in files.Split('\0').Where(static f => File.Exists(Path.Join(RepositoryPaths.Root, f))))
        {
            Directory.CreateDirectory(Path.GetDirectoryName(machine[$"clone/{file}"])!);
            File.Copy(Path.Join(RepositoryPaths.Root, file), machine[$"clone/{file}"]);
        }

        machine.Pack(machine["clone/src/Netcd.Client"], machine["cloned"]);

        string package = $"Netcd.Client.{UserMachine.Version}.nupkg";
        Assert.Equal(
            File.ReadAllBytes(Path.Join(machine.Packages, package)), File.ReadAllBytes(machine[$"cloned/{package}"]));
    }

    private string Example(string package) => new Package(Path.Join(machine.Packages, $"{package}.{UserMachine.Version}.nupkg")).Example();
}
