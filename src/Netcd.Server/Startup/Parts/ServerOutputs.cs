using Netcd.Backup.Format;
using Netcd.Backup.Stores;
using Netcd.Server.Audit;
using Netcd.Server.Hosting;
using Netcd.Server.Logging;
using Netcd.Server.Sharing;

namespace Netcd.Server.Startup.Parts;

/// <summary>
/// The backup and the audit log. They are opened before the data directory, so that a mistake in their settings leaves
/// the directory unchanged.
/// </summary>
/// <param name="Backups">The store of the continuous backup; null for none.</param>
/// <param name="Audit">The audit log; null for none.</param>
internal sealed record ServerOutputs(BackupArchive? Backups, AuditLog? Audit) : IAsyncDisposable
{
    /// <summary>
    /// Reads the backup key and opens the audit log. It does not contact the backup store, because a member must be
    /// able to start while that store is down.
    /// </summary>
    /// <exception cref="MemberStartException">A setting cannot be used.</exception>
    public static ServerOutputs Open(EtcdOptions options, ServerDependencies dependencies)
    {
        // There are no previous rules to keep, so an invalid file must not let the member start without any.
        Use("--quota-file", () => QuotaFile.Read(options.Limits.QuotaFile));
        TimeProvider clock = TimeProvider.System;
        BackupArchive? backups = options.Backup.Location.Length == 0 ? null : new(
            Use("--backup-to", () => BackupLocation.Open(options.Backup.Location, Environment.GetEnvironmentVariable, dependencies.Disk, clock)),
            Use("--backup-key-file", () => BackupKey.Read(dependencies.Disk, options.Backup.KeyFile)));
        AuditLog? audit = options.Audit.Path.Length == 0 ? null : new(
            options.Audit, Use("--audit-log-path", () => new RotatingFileSink(options.Audit.Path, options.Audit.Rotation, clock, isPrivate: true)), clock, dependencies.Metrics, dependencies.Log);
        return new(backups, audit);
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => Audit?.DisposeAsync() ?? default;

    private static T Use<T>(string flag, Func<T> open)
    {
        try
        {
            return open();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new MemberStartException($"{flag}: {e.Message}", e);
        }
    }
}
