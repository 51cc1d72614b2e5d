using System.Reflection;
using Netcd.Core.Bootstrap;
using Netcd.Core.Membership;
using Netcd.Server.Hosting;
using Netcd.Server.Startup.Parts;
using Netcd.Storage.Disk.Memory;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;

namespace Netcd.Server.Tests.Hosting;

public sealed class MemberOptionsTests
{
    [Fact]
    public async Task A_server_rejects_a_member_option_that_it_would_overwrite()
    {
        var options = new EtcdOptions { Urls = new UrlOptions { ListenClient = [], ListenPeer = [] } };
        options = options with { Member = options.Member with { SnapshotCount = 7 } };
        MemberStartException e = await Assert.ThrowsAsync<MemberStartException>(
            () => EtcdServer.OpenAsync(options, new MemoryDisk(), NullLog.Instance, new MetricRegistry(), default));
        Assert.Equal(
            "EtcdOptions.Member.SnapshotCount would have no effect. Set EtcdOptions.Raft.SnapshotCount instead.",
            e.Message);
    }

    [Fact]
    public void A_member_option_that_agrees_with_its_section_is_accepted()
    {
        var options = new EtcdOptions { Raft = new RaftOptions { SnapshotCount = 7 } };
        options = options with { Member = options.Member with { SnapshotCount = 7 } };
        Assert.Equal("", MemberSettings.FirstConflict(options));
    }

    [Fact]
    public void Every_member_option_takes_effect_or_is_rejected()
    {
        foreach (PropertyInfo property in typeof(MemberOptions).GetProperties().Where(static p => p.CanWrite))
        {
            var options = new EtcdOptions();
            object value = OtherValue(property.PropertyType, property.GetValue(options.Member));
            property.SetValue(options.Member, value);
            string error = MemberSettings.FirstConflict(options);
            if (error.Length == 0)
            {
                Assert.True(value.Equals(property.GetValue(MemberSettings.Of(options))), property.Name);
                continue;
            }

            Assert.StartsWith($"EtcdOptions.Member.{property.Name} ", error, StringComparison.Ordinal);
            if (error.Split("Set EtcdOptions.") is [_, string advice])
            {
                Type type = typeof(EtcdOptions);
                foreach (string name in advice.Split(' ')[0].Split('.'))
                {
                    PropertyInfo? source = type.GetProperty(name);
                    Assert.True(source is { CanWrite: true }, error);
                    type = source.PropertyType;
                }
            }
        }
    }

    private static object OtherValue(Type type, object? current) => (Nullable.GetUnderlyingType(type) ?? type) switch
    {
        Type t when t == typeof(bool) => current is not true,
        Type t when t == typeof(TimeSpan) => TimeSpan.FromSeconds(777),
        Type t when t == typeof(IReadOnlyList<string>) => new[] { "http://other:1" },
        Type t when t == typeof(EtcdRelease) => EtcdRelease.V35,
        Type t when t.IsInterface => DispatchProxy.Create(t, typeof(Unused)),
        Type t => Convert.ChangeType(777, t),
    };

    public class Unused : DispatchProxy
    {
        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) =>
            throw new NotSupportedException();
    }
}
