using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using System.Text.Json;

namespace Netcd.Backup.Stores;

/// <summary>
/// Gets credentials from the <c>credential_process</c> of a profile. It does not use the SDK, which cannot stop a
/// command that hangs.
/// </summary>
internal sealed class ProcessCredentials(string profileName, string command)
{
    private const int MaxOutputChars = 32 << 10;
    private const int MaxErrorChars = 1000;

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    /// <summary>Times the command.</summary>
    public TimeProvider Clock { get; init; } = TimeProvider.System;

    /// <summary>Runs the command.</summary>
    /// <exception cref="IOException">It failed, or has not ended in time.</exception>
    public AwsCredentials Fetch()
    {
        try
        {
            return Parse(Task.Run(RunAsync).GetAwaiter().GetResult());
        }
        catch (Exception e) when (e is IOException or Win32Exception or AggregateException)
        {
            throw AwsHttp.Reword(e, $"the credential_process of the AWS profile {profileName} failed: {e.Message}");
        }
    }

    private async Task<string> RunAsync()
    {
        // With a bare name, .NET would prefer a shell in the working directory.
        ProcessStartInfo start = OperatingSystem.IsWindows()
            ? new(Path.Join(Environment.SystemDirectory, "cmd.exe"), $"/s /c \"{command}\"")
            {
                Environment = { ["NoDefaultCurrentDirectoryInExePath"] = "1" },
            }
            : new("/bin/sh", ["-c", command]);
        start.RedirectStandardOutput = start.RedirectStandardError = true;
        using var limit = new CancellationTokenSource(Timeout, Clock);
        using Process process = Process.Start(start)!;
        using StreamReader stdout = process.StandardOutput, stderr = process.StandardError;
        Task<string> output = ReadAsync(stdout, MaxOutputChars, limit.Token);
        Task<string> error = ReadAsync(stderr, MaxErrorChars, limit.Token);
        try
        {
            await Task.WhenAll(output, error, process.WaitForExitAsync(limit.Token)).WaitAsync(limit.Token);
        }
        catch (OperationCanceledException)
        {
            process.Kill(entireProcessTree: true);
            throw new IOException($"it did not end within {Timeout.TotalSeconds} seconds and was stopped");
        }

        return process.ExitCode == 0
            ? await output
            : throw new IOException($"it ended with exit value {process.ExitCode}. {await error}".Trim());
    }

    private static async Task<string> ReadAsync(StreamReader reader, int limit, CancellationToken cancellation)
    {
        char[] text = new char[limit];
        int length = await reader.ReadBlockAsync(text, cancellation);
        await reader.BaseStream.CopyToAsync(Stream.Null, cancellation);
        return new string(text, 0, length);
    }

    private static AwsCredentials Parse(string output)
    {
        // The output holds secrets, so no part of it goes into the message.
        const string Expected = "its output must be JSON with \"Version\": 1, AccessKeyId, SecretAccessKey, and "
            + "optionally SessionToken and an ISO 8601 Expiration";
        try
        {
            using var json = JsonDocument.Parse(output, new JsonDocumentOptions { AllowTrailingCommas = true });
            string Field(string name) => json.RootElement.EnumerateObject()
                .FirstOrDefault(field => field.Name.Equals(name, StringComparison.OrdinalIgnoreCase)).Value.ToString();

            DateTimeOffset expiration = Field("Expiration") is { Length: > 0 } time
                ? DateTimeOffset.Parse(time, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal)
                : DateTimeOffset.MaxValue;
            AwsCredentials keys =
                new(Field("AccessKeyId"), Field("SecretAccessKey"), Field("SessionToken"), expiration);
            return Field("Version") == "1" && keys is { KeyId.Length: > 0, Secret.Length: > 0 }
                ? keys
                : throw new IOException(Expected);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or FormatException)
        {
            throw new IOException(Expected);
        }
    }
}
