using Netcd.Server.Hosting;
using Netcd.Server.Lifecycle;
using Netcd.Server.Logging;
using Netcd.Server.Startup;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;

namespace Netcd.Etcd.Terminal;

/// <summary>Makes members that greet the person at the terminal once they serve.</summary>
/// <param name="factory">Makes the members themselves.</param>
/// <param name="streams">The greeting goes to standard error.</param>
internal sealed class GreetingFactory(IMemberFactory factory, StandardStreams streams) : IMemberFactory
{
    /// <inheritdoc/>
    public IMember Create(EtcdOptions options, ILog log, MetricRegistry metrics) =>
        new GreetingMember(factory.Create(options, log, metrics), () => streams.WriteError(Greeting.Of(options)));

    private sealed class GreetingMember(IMember member, Action greet) : IMember
    {
        public Task Stopped => member.Stopped;

        public async Task StartAsync()
        {
            await member.StartAsync();
            greet();
        }

        public Task StopAsync() => member.StopAsync();
    }
}
