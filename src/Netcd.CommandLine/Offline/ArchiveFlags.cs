using Netcd.Backup.Format;
using Netcd.Backup.Stores;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Flags;
using Netcd.Storage.Disk.Local;

namespace Netcd.CommandLine.Offline;

/// <summary>How a command line names a continuous backup: its location as the only argument, and its key.</summary>
internal static class ArchiveFlags
{
    /// <summary>For the help of such commands.</summary>
    public const string LocationHelp =
        "The location is a directory or s3://BUCKET/PREFIX. For S3, set AWS_REGION or AWS_ENDPOINT_URL, and provide "
        + "credentials as keys (AWS_ACCESS_KEY_ID), a profile, a web identity, a container endpoint or an EC2 "
        + "instance role (NETCD_S3_INSTANCE_ROLE=true).";

    /// <summary>The key.</summary>
    public static readonly Flag KeyFile = Flag.Text("key-file", "file with the key that encrypts the backup");

    /// <summary>The backup that is named.</summary>
    /// <exception cref="CommandException">Location or key cannot be used.</exception>
    public static BackupArchive Open(ToolContext context, Invocation invocation)
    {
        if (invocation.Arguments is not [var location])
        {
            throw CommandException.BadArguments("expected one argument: the backup's directory or s3://BUCKET/PREFIX");
        }

        try
        {
            var disk = new LocalDisk();
            string keyFile = invocation.Flags.IsSet(KeyFile.Name) ? invocation.Flags.Text(KeyFile.Name) : "";
            return new BackupArchive(BackupLocation.Open(location, context.Environment.GetValueOrDefault, disk, context.Clock), BackupKey.Read(disk, keyFile));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new CommandException(ExitCode.Error, e.Message);
        }
    }
}
