using System.Text.RegularExpressions;
using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.Logging.Abstractions;

namespace Netcd.Extensions.Tests;

public sealed class AspireTests
{
    private static readonly string Project = Path.GetFullPath("/app");

    private readonly IDistributedApplicationBuilder _builder = DistributedApplication.CreateBuilder(
        new DistributedApplicationOptions { DisableDashboard = true, ProjectDirectory = Project });

    [Fact]
    public async Task A_server_of_the_application_tells_its_address()
    {
        _builder.Configuration["Netcd:PackageSource"] = "/packages";
        IResourceBuilder<NetcdResource> etcd = _builder.AddNetcd("etcd", port: 2400, dataDirectory: "data");
        IResourceBuilder<ExecutableResource> web = _builder.AddExecutable("web", "web", ".").WithReference(etcd);

        Assert.Equal("dnx", etcd.Resource.Command);
        Assert.Matches(
            $"^etcd@[0-9.]+ --source /packages --yes -- --data-dir {Regex.Escape(Path.Join(Project, "data"))} "
            + "--listen-client-urls http://127.0.0.1:40001 --advertise-client-urls http://127.0.0.1:40001 ",
            string.Join(' ', await ArgumentsAsync(etcd.Resource)));
        Assert.Equal("http://localhost:2400", await etcd.Resource.ConnectionStringExpression.GetValueAsync(default));
        Assert.Equal("http://localhost:2400", (await ConfigureAsync(web.Resource)).EnvironmentVariables.ToDictionary()["ConnectionStrings__etcd"]);
        Assert.Single(etcd.Resource.Annotations.OfType<HealthCheckAnnotation>());
    }

    [Fact]
    public async Task An_executable_of_ones_own_takes_the_place_of_the_tool()
    {
        IResourceBuilder<NetcdResource> etcd = _builder.AddNetcd("etcd", executable: "/usr/local/bin/etcd");
        Assert.Equal("/usr/local/bin/etcd", etcd.Resource.Command);
        Assert.Equal(
            ["--data-dir", Path.Join(Project, "obj", "netcd", "etcd")], (await ArgumentsAsync(etcd.Resource)).Take(2));
    }

    [Fact]
    public async Task Without_a_package_source_nothing_is_downloaded()
    {
        IResourceBuilder<NetcdResource> etcd = _builder.AddNetcd("etcd");
        Assert.Equal("etcd", etcd.Resource.Command);
        Assert.Equal("--data-dir", (await ArgumentsAsync(etcd.Resource)).First());
    }

    [Fact]
    public async Task The_dashboard_links_to_the_console()
    {
        NetcdResource etcd = _builder.AddNetcd("etcd").Resource;
        var context = new ResourceUrlsCallbackContext(_builder.ExecutionContext, etcd);
        foreach (ResourceUrlsCallbackAnnotation urls in etcd.Annotations.OfType<ResourceUrlsCallbackAnnotation>())
        {
            await urls.Callback(context);
        }

        Assert.Contains(context.Urls, static url => url is { Url: "/console", Endpoint.EndpointName: "http" });
    }

    [Fact]
    public async Task A_published_server_is_a_container_with_a_volume()
    {
        IDistributedApplicationBuilder builder = DistributedApplication.CreateBuilder(new DistributedApplicationOptions
        {
            Args = ["--operation", "publish"],
            DisableDashboard = true,
            ProjectDirectory = Project,
        });

        builder.AddNetcd("etcd").PublishAsContainer(static container => container.WithImageRegistry("example.test"));

        ContainerResource published = Assert.Single(builder.Resources.OfType<ContainerResource>());
        Assert.Empty(builder.Resources.OfType<NetcdResource>());
        Assert.True(published.TryGetContainerImageName(out string? image));
        Assert.StartsWith("example.test/netcd:", image);
        ContainerMountAnnotation volume = Assert.Single(published.Annotations.OfType<ContainerMountAnnotation>());
        Assert.Equal((ContainerMountType.Volume, "/var/lib/etcd"), (volume.Type, volume.Target));
        Assert.Equal(
            ["etcd", "--data-dir", "/var/lib/etcd/data", "--listen-client-urls", "http://0.0.0.0:2379"],
            (await ConfigureAsync(published)).Arguments.Select(static argument => argument.Value).Take(5));
    }

    /// <summary>The arguments that it starts with when its port is 40001, and 2400 outside.</summary>
    private async Task<IEnumerable<string>> ArgumentsAsync(NetcdResource etcd)
    {
        EndpointAnnotation endpoint = Assert.Single(etcd.Annotations.OfType<EndpointAnnotation>());
        endpoint.AllocatedEndpoint = new AllocatedEndpoint(endpoint, "localhost", 2400, targetPortExpression: "40001");
        return (await ConfigureAsync(etcd)).Arguments.Select(static argument => argument.Value);
    }

    private Task<IExecutionConfigurationResult> ConfigureAsync(IResource resource) =>
        ExecutionConfigurationBuilder.Create(resource).WithArgumentsConfig().WithEnvironmentVariablesConfig().BuildAsync(_builder.ExecutionContext, NullLogger.Instance);
}
