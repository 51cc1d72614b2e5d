using Netcd.Core.Bootstrap;
using Netcd.Core.Host;
using Netcd.Core.Host.Offline;
using Netcd.Storage.Disk.Memory;

namespace Netcd.Core.Tests.Bootstrap;

/// <summary>Compares a start with its dry run, so that every test of damaged files also tests the prediction.</summary>
internal static class StartPrediction
{
    public static async Task<EtcdMember> VerifyAsync(
        MemberOptions options, MemoryDisk disk, Func<Task<EtcdMember>> open)
    {
        // A dry run cannot foresee the faults that a test injects during the start.
        if (disk is not { Faults: null, CrashAtEffect: long.MaxValue, Capacity: long.MaxValue })
        {
            return await open();
        }

        long effects = disk.Effects;
        string? predicted = Predict(options, disk);
        Assert.Equal(effects, disk.Effects);
        string actual = "refuses";
        try
        {
            EtcdMember member = await open();
            actual = member.IsRepairing ? "repairs" : $"starts as {member.MemberId:x} at {member.Membership.Release}";
            return member;
        }
        catch (MemberRestartException)
        {
            actual = "repairs";
            throw;
        }
        finally
        {
            Assert.Equal(predicted ?? actual, actual);
        }
    }

    /// <summary>Returns null if the outcome depends on the peers, or on a later inspection.</summary>
    private static string? Predict(MemberOptions options, MemoryDisk disk)
    {
        try
        {
            return new StartPreview(options, disk, TimeProvider.System) switch
            {
                { Plan.Kind: StartKind.Refuse } => "refuses",
                { Plan.Kind: StartKind.Repair } => "repairs",
                { LatentDamage: null, Facts.Log: { } log, Plan.Release: { } release } =>
                    $"starts as {log.Owner.NodeId:x} at {release}",
                _ => null,
            };
        }
        catch (Exception e) when (e is IOException or InvalidDataException or BootstrapException)
        {
            return "refuses";
        }
    }
}
