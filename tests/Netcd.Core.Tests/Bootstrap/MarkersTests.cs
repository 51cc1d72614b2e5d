using System.Text;
using Netcd.Core.Bootstrap;
using Netcd.Core.Host;
using Netcd.Storage.Disk.Memory;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Tests.Bootstrap;

/// <summary>The simulator also leaves the files of netcd 0.9 behind during takeovers and repairs.</summary>
public sealed class MarkersTests
{
    private const string Member = "/data/member";
    private const string Record = Member + "/markers";

    private static readonly WalMetadata Owner = new(1, 2);
    private static readonly string[] Lost = new LostDataVerdict(Owner, HasActed: false, []).ToLines();

    private readonly MemoryDisk _disk = new();

    public MarkersTests() => ReplaceWal(Owner, lastTerm: 2);

    [Fact]
    public void Only_the_markers_that_operators_delete_have_files()
    {
        SetSome();

        Assert.Equal(["forced", "lost-data", "markers", "wal"], _disk.List(Member));
        Assert.Equal(["9", "Won", "0"], Read()[Marker.Takeover]);
        _disk.Delete(Member + "/forced");
        Assert.False(Read().Has(Marker.Forced));
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(7, 2)]
    public void Markers_of_a_replaced_WAL_are_void_except_for_a_lost_ID(ulong member, ulong lastTerm)
    {
        SetSome();
        ReplaceWal(Owner with { NodeId = member }, lastTerm);

        Assert.Equal([Marker.LostData], Enum.GetValues<Marker>().Where(Read().Has));
        Read().Write(Marker.Restored, "yes");
        Assert.Equal([Marker.LostData, Marker.Restored], Enum.GetValues<Marker>().Where(Read().Has));
    }

    [Fact]
    public void Markers_of_a_WAL_without_a_leader_stay_valid()
    {
        ReplaceWal(Owner, lastTerm: 1);
        SetSome();

        Assert.True(Read().Has(Marker.Takeover) && Read().Has(Marker.Forced));
    }

    [Fact]
    public void Files_of_the_previous_release_override_the_record_and_are_moved_into_it()
    {
        SetSome();
        _disk.WriteFile(Member + "/takeover", "8,9\nSkipping\n1000000007\n"u8);
        _disk.WriteFile(Member + "/repair", "page 3 is damaged\n41\n"u8);
        Read().Settle();

        Assert.Equal(["forced", "lost-data", "markers", "wal"], _disk.List(Member));
        Assert.Equal(TakeoverStage.WonWithLoss, TakeoverRecord.Parse(Read()[Marker.Takeover])!.Stage);
        Assert.Equal(new("page 3 is damaged", RepairStep.Install, 41), RepairRecord.Parse(Read()[Marker.Repair]));
    }

    [Fact]
    public void Every_flipped_bit_of_the_record_is_found()
    {
        SetSome();
        for (int bit = 0; bit < 8 * _disk.ReadFile(Record).Length; bit++)
        {
            _disk.Corrupt(Record, bit / 8, (byte)(1 << (bit % 8)));
            Assert.Equal(Record, Read().DamagedFile);
            _disk.Corrupt(Record, bit / 8, (byte)(1 << (bit % 8)));
        }

        Assert.Null(Read().DamagedFile);
    }

    [Theory]
    [InlineData("lost-data")]
    [InlineData("takeover")]
    [InlineData("takeover-refused")]
    [InlineData("bootstrap-id")]
    [InlineData("divergence-repair")]
    public void A_malformed_file_is_damage_too(string name)
    {
        _disk.WriteFile($"{Member}/{name}", "x\ny\nz\n"u8);

        Assert.Equal($"{Member}/{name}", Read().DamagedFile);
    }

    [Theory]
    [InlineData("")]
    [InlineData("\n")]
    public void A_file_without_lines_is_empty(string content)
    {
        foreach (string name in (string[])["pending-rejoins", "revision-times", "takeover", "lost-data", "markers"])
        {
            _disk.WriteFile($"{Member}/{name}", Encoding.UTF8.GetBytes(content));
        }

        Assert.Null(Read().DamagedFile);
        Assert.DoesNotContain(Enum.GetValues<Marker>(), Read().Has);
        Read().Settle();
        Assert.DoesNotContain("pending-rejoins", _disk.List(Member));
    }

    [Fact]
    public void A_damaged_marker_stops_a_member_that_could_rejoin()
    {
        _disk.WriteFile(Record, "x\n"u8);
        var options = new MemberOptions
        {
            Name = "a",
            DataDirectory = "/data",
            InitialCluster = "a=http://a:2380",
            PeerUrls = ["http://a:2380"],
            ClientUrls = [],
            AutoRejoin = true,
        };

        StartPlan plan = StartGuards.Decide(new StartFacts(options, Read()));

        Assert.Equal((StartKind.Refuse, "damaged-markers"), (plan.Kind, plan.Guard));
    }

    [Fact]
    public void A_stopped_member_cannot_overwrite_the_record_of_the_next_start()
    {
        Markers stopped = Read();
        stopped.Close();
        SetSome();

        Assert.Throws<IOException>(() => stopped.Write(Marker.Divergent, "5"));
        Assert.True(Read().Has(Marker.Takeover));
    }

    private Markers Read() => new(_disk, "/data");

    private void SetSome()
    {
        Markers markers = Read();
        new TakeoverRecord([9], TakeoverStage.Won).Write(markers);
        markers.Write(Marker.Forced, "yes");
        markers.Write(Marker.LostData, Lost);
    }

    private void ReplaceWal(WalMetadata owner, ulong lastTerm)
    {
        _disk.CreateDirectory(Member);
        _disk.DeleteDirectory(Member + "/wal");
        var settings = new WalOptions { Clock = TimeProvider.System, SegmentBytes = 4096 };
        using WriteAheadLog wal = WriteAheadLog.Create(_disk, Member + "/wal", owner, settings, NullLog.Instance);
        wal.Append(0, 1, 1, []);
        wal.Append(0, lastTerm, 2, []);
        wal.Flush(sync: true);
    }
}
