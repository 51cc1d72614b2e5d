using Netcd.Interop.Tests.Support;
using Netcd.TestSupport;

namespace Netcd.Interop.Tests.Starting;

/// <summary>The programs work on unusual volumes, or else name the cause.</summary>
public sealed class VolumeTests
{
    [ExtendedTheory]
    [InlineData("true")]
    [InlineData("mkdir wal/lost+found data/lost+found")]
    public void The_WAL_and_the_data_may_be_on_mount_points(string prepare)
    {
        string output = PrivateMounts.Run($$"""
            fresh() { for each in wal data; do mkdir -p $each; mount -t tmpfs none $each; done; {{prepare}}; }
            fresh
            start --wal-dir=wal
            ctl put key first
            ctl snapshot save backup.db
            stop
            start --wal-dir=wal
            ctl get key
            stop
            fresh
            $UTL snapshot restore backup.db --data-dir=data --wal-dir=wal
            start --wal-dir=wal
            ctl get key
            """);

        Assert.Equal(2, output.Split("key\nfirst\n").Length - 1);
    }

    [ExtendedFact]
    public void A_volume_without_free_inodes_is_named_by_the_check_and_by_the_start()
    {
        string output = PrivateMounts.Run("""
            mkdir data
            mount -t tmpfs -o nr_inodes=3,mode=700 none data
            check || echo the check failed
            start || echo the start failed
            """);

        Assert.Matches("(?s)has 2 free inodes.*the check failed.*no free inodes.*the start failed", output);
    }

    [ExtendedFact]
    public void A_member_runs_on_a_share_with_the_rules_of_Windows()
    {
        string output = PrivateMounts.Run(Share("") + """
            check --data-dir=share/first
            start --data-dir=share/first
            ctl put key first
            ctl defrag
            ctl put key second
            ctl snapshot save share/backup.db
            stop
            $UTL defrag --data-dir=share/first
            $UTL snapshot restore share/backup.db --data-dir=share/restored
            start --data-dir=share/restored
            ctl get key
            ls -A share/restored
            """);

        Assert.Contains("is on a network or FUSE file system (FUSE)", output);
        Assert.EndsWith("key\nsecond\nmember\n", output);
    }

    [ExtendedFact]
    public void A_volume_that_cannot_map_files_is_named() => Assert.Contains(
        "cannot map files into memory", PrivateMounts.Run(Share("direct_io") + "! start --data-dir=share/data"));

    private static string Share(string option) => $"""
        mkdir backing share
        /usr/bin/python3 '{RepositoryPaths.TestData}/share.py' $PWD/backing share {option} 2>share.log &
        until mountpoint -q share; do kill -0 $!; sleep 0.05; done

        """;
}
