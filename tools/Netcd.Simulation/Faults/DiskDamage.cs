using Netcd.Core.State.Backend;
using Netcd.Simulation.Cluster;

namespace Netcd.Simulation.Faults;

/// <summary>
/// Damages any file of a minority of the members, whether they run or not. A bit flips, or a block is zeroed, receives
/// another block's write, loses its own, or becomes unreadable.
/// </summary>
internal sealed class DiskDamage(SimCluster cluster, Random random)
{
    private const string Directory = "/data/member";
    private const string Database = Directory + "/snap/db";

    // What each file held when it was last damaged, which is what a lost write leaves behind.
    private readonly Dictionary<(int Machine, string Path), byte[]> _earlier = [];

    /// <summary>Damages a file of this machine, or of an earlier victim if a minority has been hit already.</summary>
    public void Strike(SimMachine machine)
    {
        SimMachine[] victims = [.. cluster.Machines.Where(static m => m.MustHeal)];
        if (!machine.MustHeal && victims.Length >= (cluster.Settings.Members - 1) / 2)
        {
            machine = victims[random.Next(victims.Length)];
        }

        machine.MustHeal = true;
        if (cluster.Settings.SlowRepairLoop is not null)
        {
            ForceRepair(machine);
            return;
        }

        if (machine is { IsServing: true, Process: { } process, Member: { } member } && random.Next(4) == 0)
        {
            process.After(TimeSpan.Zero, () => _ = DamageDuringBackupAsync(machine, member.Backend));
            return;
        }

        string[] files = [.. FilesOf(machine, Directory)];
        if (files.Length > 0)
        {
            bool hitsDatabase = files.Contains(Database) && random.Next(3) > 0;
            Damage(machine, hitsDatabase ? Database : files[random.Next(files.Length)]);
        }
    }

    /// <summary>Damages every data page, because a single fault mostly hits a free one and causes no repair.</summary>
    private static void ForceRepair(SimMachine machine)
    {
        const int PageSize = 4096;
        if (machine is { IsServing: true, Member: { IsRepairing: false, Backend.Damage.IsFound: false } member })
        {
            for (int at = 2 * PageSize; at < member.Backend.Size; at += PageSize)
            {
                machine.Disk.MakeUnreadable(Database, at);
            }

            member.Backend.ForgetVerifiedPages();
        }
    }

    private static IEnumerable<string> FilesOf(SimMachine machine, string directory) =>
        machine.Disk.List(directory).Select(name => $"{directory}/{name}").SelectMany(path =>
            machine.Disk.DirectoryExists(path) ? FilesOf(machine, path) : [path]);

    private static byte[] Read(BackendImage image)
    {
        byte[] bytes = new byte[image.Size];
        image.ReadAt(0, bytes);
        return bytes;
    }

    /// <summary>Backups and `snapshot save` read such an image, which must be refused or unchanged.</summary>
    private async Task DamageDuringBackupAsync(SimMachine machine, BackendStore backend)
    {
        try
        {
            using BackendImage image = await backend.OpenImageAsync();
            byte[] before = Read(image);
            Damage(machine, Database);
            if (!Read(image).AsSpan().SequenceEqual(before))
            {
                cluster.Violations.Add("intact backup", $"{machine.Name} copied a damaged page into an image");
            }
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException)
        {
            cluster.Trace.Line(machine.Name, $"gives no image: {e.Message}");
        }
    }

    private void Damage(SimMachine machine, string path)
    {
        if (cluster.IsHealed)
        {
            return;
        }

        byte[] content = machine.Disk.ReadFile(path);
        content = content[..content.AsSpan().TrimEnd((byte)0).Length];
        byte[] earlier = _earlier.GetValueOrDefault((machine.Index, path), []);
        _earlier[(machine.Index, path)] = content;
        if (content.Length == 0)
        {
            return;
        }

        // Sectors that are missing at the end of the WAL cannot be told from a write that a crash interrupted.
        bool isWalTail =
            path == FilesOf(machine, Directory + "/wal").LastOrDefault(static f => Path.GetExtension(f) == ".wal");
        int size = random.Next(2) == 0 ? 512 : 4096;
        int at = PickByte(content);
        int start = at / size * size;
        byte[] block = content[start..Math.Min(start + size, content.Length)];
        if (path == Database && random.Next(5) == 0)
        {
            machine.Disk.MakeUnreadable(path, at);
            machine.Member?.Backend.ForgetVerifiedPages();
            cluster.Trace.Line(machine.Name, $"damage: unreadable block in {path} at {at}");
            return;
        }

        int kind = isWalTail ? 0 : random.Next(5);
        if (kind < 2)
        {
            block[at - start] ^= (byte)(1 << random.Next(8));
        }
        else
        {
            (byte[] source, int from) = kind == 2 ? ([], 0)
                : kind == 3 ? (content, PickByte(content) / size * size)
                : (earlier, start);
            for (int i = 0; i < block.Length; i++)
            {
                block[i] = from + i < source.Length ? source[from + i] : (byte)0;
            }
        }

        for (int i = 0; i < block.Length; i++)
        {
            machine.Disk.Corrupt(path, start + i, (byte)(block[i] ^ content[start + i]));
        }

        // A real reader sees damage only after the kernel has evicted the page, long after it was last verified.
        machine.Member?.Backend.ForgetVerifiedPages();
        string[] kinds = ["flipped bit", "flipped bit", "zeroed block", "misdirected write", "lost write"];
        cluster.Trace.Line(machine.Name, $"damage: {kinds[kind]} in {path} at {at}, block of {size}");
    }

    // Most bytes of a small database are padding, so bytes that are not zero are preferred.
    private int PickByte(byte[] content)
    {
        int at = random.Next(content.Length);
        for (int attempt = 0; attempt < 20 && content[at] == 0; attempt++)
        {
            at = random.Next(content.Length);
        }

        return at;
    }
}
