using System.IO.Pipes;
using System.Net;
using System.Net.Sockets;
using Netcd.Server.Audit;
using Netcd.Server.Hosting;
using Netcd.Server.Logging;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;
using Netcd.TestSupport;

namespace Netcd.Server.Tests.Audit;

/// <summary>The audit log on outputs that are not ordinary files.</summary>
public sealed class AuditOutputTests
{
    [LinuxFact]
    public void The_path_is_opened_again_after_another_program_has_rotated_the_file()
    {
        using var folder = new TempFolder();
        using var sink = new RotatingFileSink(folder["audit"], new AuditOptions().Rotation, TimeProvider.System);
        File.Move(folder["audit"], folder["audit.1"]);
        File.WriteAllText(folder["audit"], "");

        Assert.True(sink.Write("line\n"u8));
        Assert.Equal(("line\n", ""), (File.ReadAllText(folder["audit"]), File.ReadAllText(folder["audit.1"])));
    }

    [LinuxFact]
    public void A_pipe_receives_the_lines()
    {
        using var pipe = new AnonymousPipeServerStream(PipeDirection.In);
        string path = "/dev/fd/" + pipe.GetClientHandleAsString();
        using var sink = new RotatingFileSink(path, new AuditOptions().Rotation, TimeProvider.System);
        Assert.True(sink.Write("line\n"u8));
        using var reader = new StreamReader(pipe);
        Assert.Equal("line", reader.ReadLine());
    }

    [LinuxFact]
    public void A_socket_like_that_of_the_journal_receives_the_lines()
    {
        using var journal = new TcpListener(IPAddress.Loopback, 0);
        journal.Start();
        using var output = new TcpClient();
        output.Connect((IPEndPoint)journal.LocalEndpoint);
        string path = $"/dev/fd/{output.Client.Handle}";

        using var sink = new RotatingFileSink(path, new AuditOptions().Rotation, TimeProvider.System);

        Assert.True(sink.Write("line\n"u8));
        using var reader = new StreamReader(journal.AcceptTcpClient().GetStream());
        Assert.Equal("line", reader.ReadLine());
    }

    [LinuxFact]
    public void A_file_behind_a_descriptor_is_not_rotated()
    {
        using var directory = new TempFolder();
        using FileStream file = FileSink.Open(directory["out"]);
        LogRotation rotation = new AuditOptions().Rotation with { MaxSizeMegabytes = 1 };
        string path = $"/dev/fd/{file.SafeFileHandle.DangerousGetHandle()}";
        using var sink = new RotatingFileSink(path, rotation, TimeProvider.System);
        Assert.True(sink.Write(new byte[1 << 20]) && sink.Write("line\n"u8));
    }

    [Fact]
    public async Task An_output_that_throws_is_reported_as_a_loss()
    {
        var log = new RecordingLog();
        var clock = TimeProvider.System;
        await using var audit = new AuditLog(new AuditOptions(), new BrokenSink(), clock, new MetricRegistry(), log);
        audit.Write(new AuditEvent { Request = "Put", Kind = AuditEvent.Writes, User = "user" });
        await Soon.TrueAsync(() => log.Has("events are lost"));
    }

    private sealed class BrokenSink : ILogSink
    {
        public bool Write(ReadOnlySpan<byte> line) => throw new NotSupportedException();
    }
}
