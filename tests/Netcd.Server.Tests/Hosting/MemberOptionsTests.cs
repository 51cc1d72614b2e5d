using System.Reflection;
using Netcd.Core.Bootstrap;
using Netcd.Core.Membership;
using Netcd.Server.Hosting;
using Netcd.Server.Startup.Parts;

namespace Netcd.Server.Tests.Hosting;

public sealed class MemberOptionsTests
{
    [Fact]
    public void Every_member_option_reaches_the_core()
    {
        foreach (PropertyInfo property in typeof(LocalMemberOptions).GetProperties())
        {
            var options = new EtcdOptions();
            object value = OtherValue(property.PropertyType, property.GetValue(options.Member));
            property.SetValue(options.Member, value);

            object? derived = typeof(MemberOptions).GetProperty(property.Name)!.GetValue(MemberSettings.Of(options));
            Assert.True(value.Equals(derived), property.Name);
        }
    }

    private static object OtherValue(Type type, object? current) => (Nullable.GetUnderlyingType(type) ?? type) switch
    {
        Type t when t == typeof(bool) => current is not true,
        Type t when t == typeof(TimeSpan) => TimeSpan.FromSeconds(777),
        Type t when t == typeof(EtcdRelease) => EtcdRelease.V35,
        Type t => Convert.ChangeType(777, t),
    };
}
