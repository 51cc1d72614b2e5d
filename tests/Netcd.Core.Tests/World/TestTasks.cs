using Netcd.Core.Runtime.Lifecycle;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Tests;

internal static class TestTasks
{
    /// <summary>Returns an owner for the tasks of a part that is tested without a member.</summary>
    public static MemberTasks Create() => new(NullLog.Instance, static failure => Assert.Fail(failure.ToString()));
}
