using System.Security.Cryptography;
using System.Text.RegularExpressions;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Flags;
using Netcd.Etcd.Configuration;
using Netcd.Server.Logging;

namespace Netcd.Etcd.Init;

/// <summary><c>etcd init</c>: configuration, certificates and systemd units for a cluster that is named in one line.</summary>
/// <param name="streams">Standard output and error.</param>
internal sealed partial class InitCommand(StandardStreams streams)
{
    /// <summary>Its name on the command line.</summary>
    public const string Name = "init";

    private const string Dir = "dir";
    private const string User = "user";
    private const string Client = "client";
    private const string Revoke = "revoke";
    private const string BackupTo = "backup-to";
    private const string Days = "days";
    private const string ConfigDir = "config-dir";
    private const string DataDir = "data-dir";

    /// <summary>Longer than any certificate needs, and short enough for every calendar.</summary>
    private const long MaxDays = 36_500;

    private static readonly Flag[] Flags =
    [
        Flag.Text(Dir, "directory to write the files to", "etcd-cluster"),
        new(User, FlagKind.List, "", "comma-separated users who get a certificate in addition to root"),
        new(Client, FlagKind.List, "",
            "clients who get a certificate without a user name, for password logins"),
        new(Revoke, FlagKind.List, "", "comma-separated users or clients whose certificates are revoked"),
        Flag.Text(BackupTo, "directory or s3://BUCKET/PREFIX for the encrypted backup of a new cluster"),
        Flag.Number(Days, "number of days for which new certificates are valid", 3650),
        Flag.Text(ConfigDir,
            "configuration directory on the machines (default /etc/etcd, or under --dir for local members)"),
        Flag.Text(DataDir, "data directory on the machines (default /var/lib/etcd, or under --dir for local members)"),
        Flag.Switch(FlagParser.Help, "print this text", 'h'),
    ];

    /// <summary>Whether a command line is one of it.</summary>
    public static bool Takes(IReadOnlyList<string> arguments) => arguments is [Name, ..];

    /// <summary>Runs a command line.</summary>
    /// <param name="arguments">The words behind the program.</param>
    /// <returns>The exit code.</returns>
    public int Run(IReadOnlyList<string> arguments)
    {
        var values = new FlagValues(Flags);
        var words = new List<string>();
        if (FlagParser.Parse([.. arguments.Skip(1)], values, words) is { Length: > 0 } problem)
        {
            streams.WriteError(FlagMistake.Describe(problem, "etcd init", Flags));
            return 1;
        }

        if (values.Bool(FlagParser.Help))
        {
            return streams.Print(Help());
        }

        try
        {
            var folder = new InitFolder(values.Text(Dir));
            var files = new ClusterFiles(folder, SettingsOf(values, words));
            DateTimeOffset end = files.Write();
            return streams.Print(new NextSteps(folder, files, values.Int64(Days)).Describe(end));
        }
        catch (Exception e) when (
            e is InitException or IOException or UnauthorizedAccessException or CryptographicException)
        {
            return Refuse(e.Message);
        }
    }

    private static InitSettings SettingsOf(FlagValues values, List<string> words)
    {
        long days = values.Int64(Days);
        string[] users = values.List(User);
        string[] clients = values.List(Client);
        string[] revoked = values.List(Revoke);
        string? badUser = users.Concat(clients).Concat(revoked)
            .FirstOrDefault(static user => !UserName().IsMatch(user));
        string? badPath = ((string[])[ConfigDir, DataDir]).FirstOrDefault(name => values.Text(name) is { Length: > 0 } path && !path.StartsWith('/'));
        string error = days is < 1 or > MaxDays ? $"--{Days} must be between 1 and {MaxDays}"
            : badUser is not null ? $"\"{badUser}\" cannot be the name of a client. Use letters, digits and -_.@"
            : badPath is not null ? $"--{badPath} is a path on the machines of the cluster and must begin with /"
            : users.Append(ClientFiles.Administrator).Intersect(clients).FirstOrDefault() is { } both ? $"{both} cannot have both a certificate that names a user and one that does not"
            : values.Text(Dir).Length == 0 ? $"--{Dir} needs a directory"
            : values.IsSet(Revoke) && revoked.Length == 0 ? $"--{Revoke} needs the name of a user or a client"
            : values.IsSet(BackupTo) && values.Text(BackupTo).Length == 0
                ? $"--{BackupTo} needs a directory or a bucket"
            : "";
        return error.Length > 0
            ? throw new InitException(error)
            : new InitSettings([.. words.Select(PlannedMember.Parse)], users, clients, days, values.Text(ConfigDir).TrimEnd('/'), values.Text(DataDir).TrimEnd('/'))
            {
                Revoked = revoked,
                BackupTo = values.Text(BackupTo),
            };
    }

    private int Refuse(string problem)
    {
        streams.WriteError($"Error: {problem}.\nSee `etcd init --help`.\n");
        return 1;
    }

    private static string Help() =>
        $"""
        Creates the files for a cluster with TLS: a configuration, certificates and a systemd unit for each member,
        certificates for clients, and the CAs that sign them. It then prints the commands to run next.

        A later run on the same directory needs its ca subdirectory. That run adds missing files and keeps your
        settings. It also updates the endpoints in etcdctl.env, and extends the CAs' validity if a renewal needs it.

        Usage:
          etcd init [flags] [NAME=ADDRESS ...]

        Examples:
          Three machines, with an encrypted backup:
            etcd init --dir out --backup-to /mnt/backups a=10.0.0.1 b=10.0.0.2 c=10.0.0.3

          One server on this machine:
            etcd init --dir out

          Three members on this machine, to try it out:
            etcd init --dir out a=127.0.0.1 b=127.0.0.2 c=127.0.0.3

          Add a user, or grow to five members:
            etcd init --dir out --user alice
            etcd init --dir out d=10.0.0.4 e=10.0.0.5

          Revoke the certificates of alice, or revoke them and issue a new one (root always gets one):
            etcd init --dir out --revoke alice
            etcd init --dir out --revoke alice --user alice

          Replace member c with a new machine:
            test -d out/ca && mv out/c c.old
            etcd init --dir out c=10.0.0.6

          Renew the members' certificates:
            test -d out/ca && rm out/*/server.* out/*/peer.*
            etcd init --dir out

        Flags:
        {string.Join('\n', Flags.Select(static f => $"  --{f.Name,-12}{f.Help}{(f.Default.Length > 0 && f.Kind != FlagKind.Bool ? $" (default {f.Default})" : "")}"))}

        """;

    [GeneratedRegex(@"^[A-Za-z0-9_][A-Za-z0-9._@-]*$")]
    private static partial Regex UserName();
}
