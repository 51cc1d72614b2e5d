using System.Collections.Concurrent;
using System.Diagnostics.Tracing;
using System.Net;
using Netcd.Testing;

namespace Netcd.Embedded.Tests;

/// <summary>A cluster in memory asks no name server, which may be slow or unreachable.</summary>
public sealed class NameLookupTests
{
    [Fact]
    public async Task Replacing_a_member_resolves_no_peer_url()
    {
        using var lookups = new Lookups();
        await using var etcd = await InMemoryEtcd.StartAsync(3);

        etcd.Members[1].LoseDisk();
        await etcd.Members[1].RestartAsync();

        // This lookup shows that the listener works.
        await Dns.GetHostAddressesAsync("localhost");
        Assert.Contains("localhost", lookups.Hosts);
        Assert.DoesNotContain(lookups.Hosts, host => etcd.Members.Any(member => member.PeerUrl.Contains($"/{host}:")));
    }

    private sealed class Lookups : EventListener
    {
        public ConcurrentQueue<string> Hosts { get; } = new();

        protected override void OnEventSourceCreated(EventSource eventSource)
        {
            if (eventSource.Name == "System.Net.NameResolution")
            {
                EnableEvents(eventSource, EventLevel.Informational);
            }
        }

        protected override void OnEventWritten(EventWrittenEventArgs eventData)
        {
            if (eventData is { EventName: "ResolutionStart", Payload: [string host] })
            {
                Hosts.Enqueue(host);
            }
        }
    }
}
