using Mono.Cecil;

namespace Netcd.Tidy.Tests;

/// <summary>
/// What the simulator runs gets time, randomness, disk, network and threads from outside (<c>IWorld</c>, <c>IDisk</c>). Whoever reaches past them makes runs
/// that cannot be repeated.
/// </summary>
public sealed class DeterminismTests
{
    private static readonly string[] Assemblies = ["Netcd.Raft", "Netcd.Primitives", "Netcd.Storage", "Netcd.Telemetry", "Netcd.Core", "Netcd.Backup"];

    /// <summary>The one place where storage reaches the real file system.</summary>
    private const string RealDisk = "Netcd.Storage.Disk.Local";

    /// <summary>These types use threads and time only for an S3 store, which the simulator never uses.</summary>
    private static readonly string[] S3Only =
        ["Netcd.Backup.Stores.ReadAhead", "Netcd.Backup.Stores.HttpTransfer", "Netcd.Backup.Stores.ProcessCredentials"];

    /// <summary>A type, or a member of it by name whatever its overload, and what to use instead.</summary>
    private static readonly Dictionary<string, string> Banned = new()
    {
        ["System.DateTime.get_Now"] = "IWorld.Clock",
        ["System.DateTime.get_UtcNow"] = "IWorld.Clock",
        ["System.DateTimeOffset.get_Now"] = "IWorld.Clock",
        ["System.DateTimeOffset.get_UtcNow"] = "IWorld.Clock",
        ["System.Environment.get_TickCount"] = "IWorld.Clock",
        ["System.Environment.get_TickCount64"] = "IWorld.Clock",
        ["System.TimeProvider.get_System"] = "IWorld.Clock",
        ["System.Diagnostics.Stopwatch"] = "IWorld.Clock",
        ["System.Threading.Timer"] = "IWorld.Clock",
        ["System.Threading.PeriodicTimer"] = "IWorld.Clock",
        ["System.Random.get_Shared"] = "IWorld.Random",
        ["System.Random..ctor"] = "IWorld.Random",
        ["System.Guid.NewGuid"] = "IWorld.Random",
        ["System.Security.Cryptography.RandomNumberGenerator"] = "IWorld.Random",
        ["System.Threading.Thread"] = "IWorld.CreateLoop",
        ["System.Threading.ThreadPool"] = "IWorld.RunInBackground",
        ["System.Threading.Tasks.Parallel"] = "IWorld.RunInBackground",
        ["System.Threading.Tasks.TaskFactory"] = "IWorld.RunInBackground",
        ["System.Threading.Tasks.Task.Run"] = "IWorld.RunInBackground",
        ["System.Threading.Tasks.Task.Delay"] = "the overload that takes IWorld.Clock",
        ["System.Threading.Tasks.Task.ConfigureAwait"] = "a plain await: what follows stays on the world's scheduler",
        ["System.Threading.Tasks.ValueTask.ConfigureAwait"] = "a plain await: what follows stays on the world's scheduler",
        ["System.Threading.Tasks.Task.WaitAsync"] = "TaskWaiting, which stays on the world's scheduler",
        ["System.Threading.Tasks.Task.ContinueWith"] = "TaskWaiting, which stays on the world's scheduler",
        ["System.Threading.Tasks.Task.WhenAny"] = "TaskWaiting, which stays on the world's scheduler",
        ["System.IO.File"] = "IDisk",
        ["System.IO.Directory"] = "IDisk",
        ["System.IO.FileStream"] = "IDisk",
        ["System.IO.RandomAccess"] = "IDisk",
        ["System.Net.Sockets.Socket"] = "IPeerTransport",
    };

    [Fact]
    public void The_simulated_assemblies_reach_the_outside_through_its_seams_alone()
    {
        var found = new List<string>();
        foreach (TypeDefinition type in Product.Types.Where(static type => Assemblies.Contains(type.Module.Assembly.Name.Name) && type.Namespace != RealDisk
            && !S3Only.Contains(type.FullName.Split('/')[0])))
        {
            found.AddRange(Product.Code(type).Select(static i => i.Operand).OfType<MethodReference>().Where(static method => !IsAllowed(method)).Select(Remedy)
                .OfType<string>().Distinct().Select(remedy => $"{type.FullName}: {remedy}"));
        }

        Assert.True(found.Count == 0, string.Join('\n', found));
    }

    /// <summary>Overloads that keep to the seams: a delay by a given clock, and awaiting with options, which can say where to go on.</summary>
    private static bool IsAllowed(MethodReference method) =>
        (method.Name == nameof(Task.Delay) && method.Parameters.Any(static p => p.ParameterType.Name == nameof(TimeProvider)))
        || (method.Name == nameof(Task.ConfigureAwait) && method.Parameters[0].ParameterType.Name == nameof(ConfigureAwaitOptions));

    private static string? Remedy(MethodReference method)
    {
        string type = method.DeclaringType.GetElementType().FullName.Split('`')[0];
        string member = $"{type}.{method.Name}";
        return Banned.TryGetValue(type, out string? remedy) ? $"instead of {type} use {remedy}"
            : Banned.TryGetValue(member, out remedy) ? $"instead of {member} use {remedy}"
            : null;
    }
}
