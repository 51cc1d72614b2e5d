using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Netcd.Extensions.Leaders;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Registers services that run in only one of several processes.</summary>
public static class LeaderElectionServiceExtensions
{
    /// <summary>
    /// Runs a hosted service only while this process is the leader of an election. The service is stopped when the
    /// leadership is about to expire or is lost, when the service fails, and when the host stops. The process then
    /// campaigns again, unless the host is stopping.
    /// </summary>
    /// <remarks>
    /// Each term gets a new instance of the service in its own scope. Its constructor can take the
    /// <see cref="Netcd.Client.Concurrency.Leadership"/>, whose revision is a fencing token. If the service completes
    /// without an error, the process stays the leader. Requires
    /// <see cref="EtcdClientServiceExtensions.AddEtcdClient"/>.
    /// </remarks>
    /// <typeparam name="TService">The service. Do not register it yourself.</typeparam>
    /// <param name="services">The application's services.</param>
    /// <param name="name">The name of the election, which all processes share.</param>
    /// <param name="configure">Changes the options.</param>
    /// <exception cref="ArgumentException">The name is empty, or an option is out of range.</exception>
    public static IServiceCollection AddLeaderElected<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] TService>(
        this IServiceCollection services, string name, Action<LeaderElectionOptions>? configure = null)
        where TService : class, IHostedService
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        var options = new LeaderElectionOptions();
        configure?.Invoke(options);
        ArgumentOutOfRangeException.ThrowIfLessThan(options.TimeToLive, TimeSpan.FromSeconds(3));
        ArgumentOutOfRangeException.ThrowIfLessThan(options.PauseAfterFailure, TimeSpan.Zero);
        services.TryAddScoped<LeadershipScope>();
        services.TryAddScoped(static scope => scope.GetRequiredService<LeadershipScope>().Leadership
            ?? throw new InvalidOperationException("Only services added with AddLeaderElected have a Leadership."));
        var status = new ElectionStatus(options.ClientName);
        return services.AddSingleton(status).AddSingleton<IHostedService>(provider =>
            ActivatorUtilities.CreateInstance<LeaderElectedHost<TService>>(provider, name, options, status));
    }
}
