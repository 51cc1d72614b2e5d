using System.Reflection;
using Aspire.Hosting.ApplicationModel;
using Netcd.Extensions.Aspire;

namespace Aspire.Hosting;

/// <summary>Adds etcd to an Aspire application.</summary>
public static class NetcdResourceExtensions
{
    /// <summary>
    /// Adds an etcd server that runs as a local process, without Docker. Pass it to a project with
    /// <c>WithReference(etcd)</c>, and call <c>AddEtcdClient("etcd")</c> in that project.
    /// </summary>
    /// <remarks>
    /// The server is <paramref name="executable"/> if you pass one. Otherwise, if the AppHost's configuration key
    /// <c>Netcd:PackageSource</c> names a directory or feed, it is the .NET tool <c>etcd</c> of this package's version
    /// from that source alone. Otherwise it is the <c>etcd</c> on the PATH, and nothing is downloaded. When the
    /// application is published, the server becomes a container of the image <c>netcd</c> with a volume for its data,
    /// and <paramref name="dataDirectory"/> and <paramref name="executable"/> do not apply.
    /// </remarks>
    /// <param name="builder">The application's builder.</param>
    /// <param name="name">The name of the resource and of its connection string.</param>
    /// <param name="port">The port on the host, or null for any free port.</param>
    /// <param name="dataDirectory">
    /// The data directory, relative to the AppHost. The default is <c>obj/netcd/NAME</c>, which <c>dotnet clean</c>
    /// keeps and a new clone does not have.
    /// </param>
    /// <param name="executable">The path of an <c>etcd</c> program to run.</param>
    public static IResourceBuilder<NetcdResource> AddNetcd(
        this IDistributedApplicationBuilder builder, [ResourceName] string name, int? port = null, string? dataDirectory = null, string? executable = null)
    {
        if (builder.ExecutionContext.IsPublishMode)
        {
            return AddContainer(builder, name, port);
        }

        string data = Path.GetFullPath(dataDirectory ?? Path.Combine("obj", "netcd", name), builder.AppHostDirectory);

        // Anybody could publish a package with the ID "etcd", so dnx must never search the default feeds.
        string? source = executable is null ? builder.Configuration[PackageSourceKey] : null;
        bool isTool = !string.IsNullOrWhiteSpace(source);
        var etcd = new NetcdResource(name, isTool ? "dnx" : executable ?? "etcd", builder.AppHostDirectory);
        ReferenceExpression clients = ReferenceExpression.Create($"http://127.0.0.1:{etcd.Endpoint.Property(EndpointProperty.TargetPort)}");
        IResourceBuilder<NetcdResource> resource = builder.AddResource(etcd)
            .WithArgs(isTool ? [$"etcd@{Version}", "--source", source!, "--yes", "--"] : [])
            .WithArgs("--data-dir", data, "--listen-client-urls", clients, "--advertise-client-urls", clients)
            .WithArgs("--listen-peer-urls", AnyPort, "--initial-advertise-peer-urls", AnyPort, "--initial-cluster", "default=" + AnyPort)
            .WithHttpEndpoint(port, name: NetcdResource.EndpointName)
            .WithUrlForEndpoint(NetcdResource.EndpointName, _ => new() { Url = "/console", DisplayText = "Console" })
            .WithHttpHealthCheck("/health", endpointName: NetcdResource.EndpointName);
        return isTool || executable is not null
            ? resource
            : resource.OnBeforeResourceStarted((_, _, _) => RequireEtcdOnPath(Environment.GetEnvironmentVariable("PATH")));
    }

    /// <summary>
    /// Changes the container that replaces the server when the application is published, for example to set the
    /// registry that you pushed the image to. Does nothing when the application runs locally.
    /// </summary>
    /// <param name="builder">The result of <see cref="AddNetcd"/>.</param>
    /// <param name="configure">Changes the container.</param>
    public static IResourceBuilder<NetcdResource> PublishAsContainer(
        this IResourceBuilder<NetcdResource> builder, Action<IResourceBuilder<ContainerResource>> configure)
    {
        IDistributedApplicationBuilder application = builder.ApplicationBuilder;
        if (application.Resources.OfType<NetcdContainerResource>()
            .FirstOrDefault(container => container.Name == builder.Resource.Name) is { } published)
        {
            configure(application.CreateResourceBuilder<ContainerResource>(published));
        }

        return builder;
    }

    private const int ContainerPort = 2379;

    private const string ContainerVolume = "/var/lib/etcd";

    private const string PackageSourceKey = "Netcd:PackageSource";

    // It has no other members, so nobody needs to know the port.
    private const string AnyPort = "http://127.0.0.1:0";

    private static string Version =>
        typeof(NetcdResource).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion.Split('+')[0];

    private static IResourceBuilder<NetcdResource> AddContainer(
        IDistributedApplicationBuilder builder, string name, int? port)
    {
        var etcd = new NetcdResource(name, "etcd", builder.AppHostDirectory);
        IResourceBuilder<NetcdContainerResource> container = builder.AddResource(new NetcdContainerResource(etcd));
        container.WithImage("netcd", Version)
            .WithVolume(VolumeNameGenerator.Generate(container, "data"), ContainerVolume)
            .WithArgs("etcd", "--data-dir", $"{ContainerVolume}/data")
            .WithArgs("--listen-client-urls", $"http://0.0.0.0:{ContainerPort}")
            .WithArgs("--advertise-client-urls", $"http://{name}:{ContainerPort}")
            .WithHttpEndpoint(port, ContainerPort, NetcdResource.EndpointName)

            // An ingress in front of the container must forward gRPC.
            .WithEndpoint(NetcdResource.EndpointName, static endpoint => endpoint.Transport = "http2");
        return builder.CreateResourceBuilder(etcd);
    }

    private static Task RequireEtcdOnPath(string? path)
    {
        string[] names = OperatingSystem.IsWindows() ? ["etcd.exe", "etcd.cmd"] : ["etcd"];
        bool isFound = (path ?? "").Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries)
            .Any(directory => names.Any(name => File.Exists(Path.Join(directory, name))));
        return isFound
            ? Task.CompletedTask
            : throw new DistributedApplicationException(
                $"AddNetcd found no etcd on the PATH. Set the configuration key {PackageSourceKey} to the directory "
                + "that holds netcd's packages, or pass the path of a server as the executable.");
    }
}
