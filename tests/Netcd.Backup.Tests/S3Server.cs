using System.Diagnostics;
using Netcd.Backup.Stores;
using Netcd.Processes;
using Netcd.Storage.Disk.Local;
using Netcd.TestSupport;

namespace Netcd.Backup.Tests;

/// <summary>An S3 server that checks signatures, with one bucket named <c>bucket</c>.</summary>
internal sealed class S3Server : IDisposable
{
    private const string Secret = "se/cr+et";

    private readonly TempFolder _folder = new();
    private readonly string _address = $"127.0.0.1:{FreePorts.Take(1)[0]}";
    private Process? _process;

    /// <summary>The program, of release 1.65 or newer; null when there is none.</summary>
    private static string Program => Environment.GetEnvironmentVariable("NETCD_RCLONE") ?? "rclone";

    /// <summary>Whether it is <see cref="Minio"/> instead of rclone. Set it before the start.</summary>
    public bool IsMinio { get; set; }

    /// <summary>What clients need.</summary>
    public Dictionary<string, string> Variables => new() { ["AWS_ENDPOINT_URL"] = "http://" + _address, ["AWS_ACCESS_KEY_ID"] = "access-id", ["AWS_SECRET_ACCESS_KEY"] = Secret };

    /// <summary>Where rclone keeps the objects of the bucket.</summary>
    public string Bucket => _folder["bucket"];

    public IBackupStore Open(string location, string secret = Secret) =>
        BackupLocation.Open(location, name => name == "AWS_SECRET_ACCESS_KEY" ? secret : Variables.GetValueOrDefault(name), new LocalDisk(), TimeProvider.System);

    /// <summary>Starts the server, or restarts it. With another secret, it refuses the clients' credentials.</summary>
    public async Task StartAsync(string secret = Secret)
    {
        if (IsMinio)
        {
            var minio = new Minio(_folder, _address);
            if (_process is not null)
            {
                minio.SetSecret("access-id", secret);
                return;
            }

            _process = minio.Start();
            await minio.PrepareAsync("access-id", secret);
            return;
        }

        Stop();
        Directory.CreateDirectory(Bucket);
        _process = Process.Start(
            Program,
            [
                "serve", "s3", _folder.Path, "--addr", _address, "--auth-key", $"access-id,{secret}",
                "--config", "/dev/null", "--log-file", _folder["log"],
            ]);
        await Soon.TrueAsync(
            () => Record.Exception(() => Open("s3://bucket", secret).List("")) is null,
            () => File.ReadAllText(_folder["log"]));
    }

    public void Dispose()
    {
        Stop();
        _folder.Dispose();
    }

    private void Stop()
    {
        _process?.Kill();
        _process?.WaitForExit();
        _process?.Dispose();
    }
}
