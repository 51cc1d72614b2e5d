using System.Text;

namespace Netcd.Core.Tests.Clusters;

/// <summary>Damages or replaces the database file of a simulated member.</summary>
internal static class DatabaseEdits
{
    public const string Database = "/data/member/snap/db";

    public static string ValueOf(string key) => $"<{key}>".PadRight(500, 'v');

    public static List<int> OffsetsOf(TestMember member, string key)
    {
        byte[] file = member.Disk.ReadFile(Database);
        byte[] mark = Encoding.ASCII.GetBytes($"<{key}>");
        List<int> offsets = [];
        for (int at = 0; file.AsSpan(at).IndexOf(mark) is >= 0 and var next; at += next + 1)
        {
            offsets.Add(at + next);
        }

        Assert.NotEmpty(offsets);
        return offsets;
    }

    public static void Flip(TestMember member, string key) =>
        OffsetsOf(member, key).ForEach(at => member.Disk.Corrupt(Database, at));

    public static byte[] Swap(TestMember member, byte[] database)
    {
        member.Stop();
        byte[] before = member.Disk.ReadFile(Database).AsSpan(0, 1 << 20).ToArray();
        member.Disk.WriteFile(Database, database.AsSpan(0, 1 << 20));
        member.Start();
        return before;
    }
}
