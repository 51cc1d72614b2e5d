using Netcd.Server.Hosting;
using Netcd.Server.Lifecycle;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;

namespace Netcd.Server.Startup;

/// <summary>Creates the member of a process.</summary>
internal interface IMemberFactory
{
    /// <summary>Creates a member without starting it or doing any I/O.</summary>
    /// <param name="options">The validated settings.</param>
    /// <param name="log">The log.</param>
    /// <param name="metrics">The registry for the member's metrics.</param>
    IMember Create(EtcdOptions options, ILog log, MetricRegistry metrics);
}
