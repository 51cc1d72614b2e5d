using Netcd.Release.Tests.Machines;

namespace Netcd.Release.Tests;

/// <summary>The packages' check runs with the settings of the service, and has no effect on it.</summary>
public sealed class UnitCheckTests
{
    [ExtendedFact]
    public async Task The_check_gets_the_settings_that_systemd_reads()
    {
        await using Machine machine = await Machine.StartAsync(Path.Join(RepositoryPaths.Root, "packaging/system"));
        machine.Run("""
            cat >/usr/bin/etcd <<'END'
            #!/bin/sh
            [ "$1" = check ] || exec sleep infinity
            (IFS='|'; echo "$*|$COLOR") >>/var/lib/etcd/calls
            [ "$COLOR" != red ]
            END
            chmod 755 /usr/bin/etcd
            cat >/etc/systemd/system/etcd.service <<'END'
            [Unit]
            OnFailure=unwanted.service
            [Service]
            StateDirectory=etcd
            StateDirectoryMode=0700
            RuntimeDirectory=etcd
            Restart=always
            Environment = "COLOR=dark blue"
            ExecStartPre=/bin/sh -c 'echo before >>/var/lib/etcd/calls'
            ExecStopPost=/bin/sh -c 'echo after >>/var/lib/etcd/calls'
            ExecStart=/usr/bin/etcd \
              --name=%N \
            #  --log-level=debug \
              ; on the fast disk
              "--data-dir=my data"
            END
            printf '[Service]\nExecStart=/bin/touch /run/unwanted\n' >/etc/systemd/system/unwanted.service
            systemctl daemon-reload
            systemctl start etcd
            mkdir /etc/systemd/system/etcd.service.d
            """);

        Assert.Equal("0\n", Check(""));
        Assert.Equal("1\n", Check("Environment=COLOR=red"));
        Assert.Equal("0\n", Check(@"ExecStart=\nExecStart=/usr/bin/etcd \\\n  gateway start"));
        Assert.Equal("0\n", Check(@"ExecStart=\nExecStart=/bin/touch \\\n  /run/unwanted"));

        Assert.Equal(
            "before\ncheck|--name=etcd|--data-dir=my data|dark blue\ncheck|--name=etcd|--data-dir=my data|red\n700\n",
            machine.Run("cd /var/lib/etcd; cat calls; stat -c %a .; test -d /run/etcd; ! test -e /run/unwanted"));

        string Check(string dropIn) => machine.Run($"""
            printf '[Service]\n{dropIn}\n' >/etc/systemd/system/etcd.service.d/own.conf
            systemctl daemon-reload
            . /mnt/check.sh
            passes_check && echo 0 || echo 1
            """);
    }
}
