using System.Text;
using Netcd.Server.Audit;
using Netcd.Server.Hosting;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;
using Netcd.TestSupport;

namespace Netcd.Server.Tests.Audit;

public sealed class AuditLogTests
{
    [Fact]
    public async Task What_a_full_disk_has_cost_is_said_in_the_file_and_skipped_users_are_not()
    {
        var file = new Sink { IsFull = true };
        var log = new RecordingLog();
        await using (var audit = new AuditLog(new AuditOptions { SkipUsers = ["skipped"] }, file, TimeProvider.System, new MetricRegistry(), log))
        {
            audit.Write(PutBy("first"));
            await Soon.TrueAsync(() => log.Has("cannot write the audit log"));
            file.IsFull = false;
            audit.Write(PutBy("skipped"));
            audit.Write(PutBy("second"));
        }

        Assert.Matches("^\n.*events not written: 1.*\n.*second.*\n$", file.Text);
    }

    private static AuditEvent PutBy(string user) => new() { Request = "Put", Kind = AuditEvent.Writes, User = user };

    private sealed class Sink : ILogSink
    {
        public bool IsFull { get; set; }

        public string Text { get; private set; } = "";

        public bool Write(ReadOnlySpan<byte> line)
        {
            Text += IsFull ? "" : Encoding.UTF8.GetString(line);
            return !IsFull;
        }
    }
}
