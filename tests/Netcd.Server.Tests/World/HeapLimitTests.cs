using Netcd.Etcd.Heap;
using Netcd.TestSupport;

namespace Netcd.Server.Tests.World;

public sealed class HeapLimitTests
{
    private const long MiB = 1 << 20;
    private const long Machine = 8192 * MiB;

    [LinuxFact]
    public void The_lowest_limit_of_a_cgroup_and_its_ancestors_counts()
    {
        using var root = new TempFolder();
        Assert.Null(CgroupLimit.Read(root[""]));

        Directory.CreateDirectory(root["proc/self"]);
        Directory.CreateDirectory(root["sys/fs/cgroup/system.slice/etcd.service"]);
        File.WriteAllText(root["proc/self/cgroup"], "0::/system.slice/etcd.service\n");
        File.WriteAllText(root["sys/fs/cgroup/memory.max"], "max\n");
        File.WriteAllText(root["sys/fs/cgroup/system.slice/memory.max"], "1000\n");
        File.WriteAllText(root["sys/fs/cgroup/system.slice/etcd.service/memory.max"], "2000\n");

        Assert.Equal(1000, CgroupLimit.Read(root[""]));

        File.WriteAllText(root["sys/fs/cgroup/system.slice/etcd.service/memory.high"], "800\n");
        Assert.Equal(800, CgroupLimit.Read(root[""]));

        File.WriteAllText(root["sys/fs/cgroup/system.slice/etcd.service/cpu.max"], "max 100000\n");
        Assert.Null(CgroupLimit.ReadProcessors(root[""]));
        File.WriteAllText(root["sys/fs/cgroup/system.slice/cpu.max"], "150000 100000\n");
        Assert.Equal(2, CgroupLimit.ReadProcessors(root[""]));
    }

    [Fact]
    public void A_soft_limit_just_below_the_hard_limit_lowers_the_heap()
    {
        var limit = new HeapLimit(768 * MiB, static () => 800 * MiB, static _ => null);

        Assert.Equal(600 * MiB, limit.Correct(768 * MiB));
    }

    [Fact]
    public void A_limit_that_the_runtime_misses_is_applied_and_followed()
    {
        long? cgroup = 256 * MiB;
        var limit = new HeapLimit(Machine, () => cgroup, static _ => null);

        Assert.Equal(192 * MiB, limit.Correct(Machine));
        Assert.Null(limit.Correct(192 * MiB));
        cgroup = null;
        Assert.Equal(Machine, limit.Correct(192 * MiB));
    }

    [Theory]
    [InlineData("GOMEMLIMIT=2GiB", 1536, null)]
    [InlineData("GOMEMLIMIT=2147483648", 1536, null)]
    [InlineData("GOMEMLIMIT=8GiB", 3072, null)]
    [InlineData("GOMEMLIMIT=off", 3072, null)]
    [InlineData("GOMEMLIMIT=512", 3072, "GOMEMLIMIT has no effect; write at least 256MiB")]
    [InlineData("GOMEMLIMIT=255MiB", 3072, "GOMEMLIMIT has no effect")]
    [InlineData("GOMEMLIMIT=256MiB", 192, "limit-source=GOMEMLIMIT")]
    [InlineData("GOMEMLIMIT=2G", 3072, "GOMEMLIMIT has no effect")]
    [InlineData("DOTNET_GCHeapHardLimit=512MiB", 3072, "GCHeapHardLimit has no effect")]
    [InlineData("DOTNET_GCHeapHardLimit=0x20000000", 3072, "GCHeapHardLimit has no effect")]
    public void A_variable_counts_beside_a_container_limit_or_is_reported(string setting, int heap, string? warning)
    {
        var log = new RecordingLog();
        string[] parts = setting.Split('=');
        var limit = new HeapLimit(Machine, static () => 4096 * MiB, name => name == parts[0] ? parts[1] : null);

        limit.Report(heap * MiB, log);

        Assert.Equal(heap * MiB, limit.Correct(Machine));
        Assert.Equal(warning is not null, log.Has(warning ?? "Warn"));
    }

    [Theory]
    [InlineData("536870912", true)]
    [InlineData("20000000", false)]
    public void A_decimal_heap_limit_is_reported(string value, bool warns)
    {
        var log = new RecordingLog();

        new HeapVariables(name => name == HeapVariables.Runtime ? value : null, Convert.ToInt64(value, 16)).Report(log);

        Assert.Equal(warns, log.Has("Warn"));
    }

    [Theory]
    [InlineData(1024, 768, "", null)]
    [InlineData(1024, 2048, "DOTNET_GCHeapHardLimit", "may exceed the memory limit")]
    [InlineData(256, 192, "", "only small loads")]
    [InlineData(256, 192, "", "limit-source=the container")]
    [InlineData(1024, 192, "DOTNET_GCHeapHardLimit", "limit-source=DOTNET_GCHeapHardLimit")]
    public void Other_limits_stay_and_risky_ones_are_reported(int memory, int heap, string variable, string? warning)
    {
        var log = new RecordingLog();
        var limit = new HeapLimit(
            heap * MiB, () => memory * MiB, name => name == variable ? $"{heap * MiB:x}" : null);

        limit.Report(heap * MiB, log);

        Assert.Null(limit.Correct(heap * MiB));
        Assert.Equal(warning is not null, log.Has(warning ?? "limit"));
    }
}
