using Netcd.Client;
using Netcd.CommandLine.Answers;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Flags;
using Netcd.CommandLine.Output;
using Netcd.Etcdctl.Access;
using Netcd.Etcdctl.Session;
using Netcd.Etcdctl.Transfer;
using Netcd.Rpc;

namespace Netcd.Etcdctl.Commands;

/// <summary>The commands <c>auth export</c> and <c>auth apply</c>.</summary>
internal static class AuthFileCommands
{
    public static Command<CtlContext> Export { get; } = new()
    {
        Usage = "export",
        NeedsFullName = true,
        Summary = "Prints the users, roles and permissions as YAML",
        Description =
            """
            The output is a file for `etcdctl auth apply`. It has no passwords, and does not show who has one. Before
            you apply it to another cluster, add password-env or password-file to the users who need one.

              etcdctl auth export > auth.yml
            """,
        TakesNoArguments = true,
        Run = ExportAsync,
    };

    public static Command<CtlContext> Apply { get; } = new()
    {
        Usage = "apply <file> [options]",
        NeedsFullName = true,
        Summary = "Makes the users, roles and permissions match a YAML file",
        Description =
            """
            Checks the whole file, and then makes only the changes that are needed. Works with etcd 3.4 and later.

              etcdctl auth apply auth.yml --dry-run
              ROOT_PASSWORD=secret etcdctl auth apply auth.yml --prune -w json

            A file has this form:

              enabled: true                 # enables authentication; false never disables it
              roles:
                shop:
                  - prefix: /shop/          # "" means all keys
                    access: readwrite       # read, write or readwrite
                  - key: /motd              # write a binary key as !!binary BASE64
                    access: read
                  - from: /logs/2026
                    to: /logs/2027          # exclusive; without it, the range has no end
                    access: read
              users:
                root:
                  roles: [root]             # the role root is built in
                  password-env: ROOT_PASSWORD
                alice:
                  roles: [shop]
                  password-file: alice.txt  # relative to this file
                shop:
                  roles: [shop]

            Without password-env or password-file, a new user can log in only with a certificate, and an existing
            user keeps any password that it has. To take a password away, delete the user and apply the file again.
            Passwords are compared by logging in, so a changed one appears as a failed login in the member's log.

            At every step, a user has at most its old and new permissions together, and at least those that they
            share. Some changes need roles named auth-apply-temporary-* for that, which are deleted at the end. If a
            run is interrupted, repeat it. Do not start two runs concurrently.

            With --dry-run, exits with status 0 if nothing differs and 1 if something does. Errors give 2 or higher.
            With -w json, "changed" says whether anything was or would be changed.
            """,
        ErrorCode = ExitCode.BadConnection,
        Flags =
        [
            Flag.Switch("dry-run", "print the difference without changing anything"),
            Flag.Switch("prune", "delete the users and roles that the file lacks, except root and your own user"),
        ],
        Run = ApplyAsync,
    };

    private static async Task<int> ExportAsync(CtlContext context, Invocation invocation)
    {
        await using CtlSession session = BulkClient.Prepare(context, invocation, readsInput: false);
        if (session.Printer.Format != OutputFormat.Simple)
        {
            throw new CommandException(ExitCode.BadFeature, "auth export always prints YAML; use -w simple");
        }

        await using EtcdClient client = await BulkClient.ConnectAsync(session);
        var progress = new ProgressLine(context, "reading");
        AuthState state = await session.TryAsync(new ClusterAuthReader(client, progress.ShowCount).ReadAsync());
        progress.End();
        context.Out.Write(AuthFileWriter.Write(state));
        return ExitCode.Success;
    }

    private static async Task<int> ApplyAsync(CtlContext context, Invocation invocation)
    {
        AuthState declared = invocation.Arguments is [{ Length: > 0 } path]
            ? new AuthFileReader(path, context.Environment).Read()
            : throw CommandException.BadArguments("auth apply needs one file, such as the output of auth export");
        await using CtlSession session = BulkClient.Prepare(context, invocation, readsInput: false);
        var report = new AuthReport(context, session.Printer.Format, invocation.Flags.Bool("dry-run"));
        await using EtcdClient client = await BulkClient.ConnectAsync(session);
        List<AuthStep> steps =
            await session.TryAsync(PlanAsync(context, client, declared, invocation.Flags.Bool("prune")));
        if (report.IsDryRun)
        {
            steps.ForEach(report.Add);
            report.End(isComplete: true);
            return steps.Count > 0 ? ExitCode.Error : ExitCode.Success;
        }

        await RunAsync(context, client, steps, report);
        return ExitCode.Success;
    }

    private static async Task<List<AuthStep>> PlanAsync(
        CtlContext context, EtcdClient client, AuthState declared, bool prunes)
    {
        var progress = new ProgressLine(context, "comparing");
        var cluster = new ClusterAuthReader(client, progress.ShowCount);
        AuthState current = await cluster.ReadAsync();
        var caller = ApplyingUser.Of(client.Options);
        var target = new AuthTarget(current, declared, caller, prunes);
        List<AuthStep> steps =
            AuthPlan.Of(current, target.Build(), await cluster.FindStalePasswordsAsync(current, declared), caller);
        progress.End();
        foreach (string warning in target.Warnings())
        {
            context.Warn($"Warning: {warning}");
        }

        return steps;
    }

    private static async Task RunAsync(CtlContext context, EtcdClient client, List<AuthStep> steps, AuthReport report)
    {
        using var interrupted = new CancellationTokenSource();
        using IDisposable signals = context.Interrupts.Catch(interrupted.Cancel);
        var progress = new ProgressLine(context, "applying");
        int done = 0;
        try
        {
            for (; done < steps.Count && !interrupted.IsCancellationRequested; done++)
            {
                await steps[done].RunAsync(client.Auth);
                report.Add(steps[done]);
                progress.ShowCount(done + 1, steps.Count);
            }
        }
        catch (RpcException e)
        {
            throw Stopped(ExitCode.Error, ErrorText.Of(e));
        }
        finally
        {
            report.End(isComplete: done == steps.Count);
        }

        if (done < steps.Count)
        {
            throw Stopped(ExitCode.Interrupted, "interrupted");
        }

        CommandException Stopped(int code, string cause) =>
            new(code, $"{cause}. {done} of {steps.Count} steps are done. Repeat the command to finish");
    }
}
