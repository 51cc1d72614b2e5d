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

    /// <summary>The keys.</summary>
    public static readonly Flag KeyFile =
        new("key-file", FlagKind.List, "", "file with a key of the backup; repeat the flag if the key was changed");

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
            string text = invocation.Flags.Text(KeyFile.Name);

            // The name of a single file may contain a comma.
            string[] files = File.Exists(text) ? [text] : text.Split(',');
            BackupKey[] keys = Array.ConvertAll(files, file => BackupKey.Read(disk, file));
            IBackupStore store =
                BackupLocation.Open(location, context.Environment.GetValueOrDefault, disk, context.Clock);
            return new BackupArchive(store, keys[0]) { OtherKeys = keys[1..] };
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new CommandException(ExitCode.Error, e.Message);
        }
    }
}
