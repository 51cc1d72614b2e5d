using System.Collections.Concurrent;
using Netcd.Client;
using Netcd.CommandLine.Answers;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Flags;
using Netcd.Rpc;

namespace Netcd.Etcdctl.Session;

/// <summary>A client as the flags ask for, and the printer for its answers. One per run.</summary>
internal sealed class CtlSession : IAsyncDisposable
{
    private readonly CtlContext _context;
    private readonly ConcurrentDictionary<string, FailedAttempt> _failures = new(StringComparer.Ordinal);
    private bool _knowsRelease;

    private CtlSession(CtlContext context, FlagValues flags, Printer printer, EtcdClientOptions options)
    {
        _context = context;
        Flags = flags;
        Printer = printer;
        Outages = new OutageReport(context);
        Release = new ServerRelease(EmulatedRelease.Asked(context, flags));
        Options = new ClientLog(context).Attach(options with { OnRetry = NoteFailure });
    }

    /// <summary>Flags, environment applied.</summary>
    public FlagValues Flags { get; }

    /// <summary>The chosen format; <see cref="PrintAsync(Answer)"/> prints.</summary>
    public Printer Printer { get; set; }

    /// <summary>The release whose output to have.</summary>
    public ServerRelease Release { get; }

    /// <summary>Reports outages for commands that retry indefinitely.</summary>
    public OutageReport Outages { get; }

    /// <summary>Settings for clients.</summary>
    public EtcdClientOptions Options { get; }

    /// <summary>The timeout of commands that have none by default: infinite unless the user has set one.</summary>
    public TimeSpan ExplicitTimeout =>
        Flags.IsSet(GlobalFlags.CommandTimeout) && Options.RequestTimeout is { TotalDays: < 40 } timeout
            ? TimeSpan.FromTicks(Math.Max(timeout.Ticks, 0))
            : Timeout.InfiniteTimeSpan;

    /// <summary>The client. Its calls end at <c>--command-timeout</c>.</summary>
    public EtcdClient Client { get; private set; } = null!;

    /// <summary>Reads environment and flags, makes the client and logs in.</summary>
    /// <param name="context">The run.</param>
    /// <param name="invocation">The command line.</param>
    /// <param name="expectsRefusals">Whether the command probes the server, so failed calls get no log line.</param>
    /// <exception cref="CommandException">The flags make no sense, or user and password are refused.</exception>
    public static async Task<CtlSession> OpenAsync(
        CtlContext context, Invocation invocation, bool expectsRefusals = false)
    {
        CtlSession session = Prepare(context, invocation);
        try
        {
            session.Client = await session.ConnectAsync(
                expectsRefusals ? session.Options with { OnFailure = null } : session.Options);
            return session;
        }
        catch
        {
            await session.DisposeAsync();
            throw;
        }
    }

    /// <summary>Reads environment and flags.</summary>
    /// <exception cref="CommandException">They make no sense.</exception>
    public static CtlSession Prepare(CtlContext context, Invocation invocation)
    {
        FlagEnvironment.Apply(context, invocation.Flags);
        if (invocation.Flags.Bool(GlobalFlags.Debug))
        {
            foreach (Flag flag in GlobalFlags.All.OrderBy(static f => f.Name, StringComparer.Ordinal))
            {
                string text = flag.Name == GlobalFlags.Password && invocation.Flags.IsSet(flag.Name) ? "***" : invocation.Flags.Text(flag.Name);
                context.Warn($"{FlagEnvironment.NameOf(flag.Name)}={(flag.Kind == FlagKind.List ? $"[{text.Replace(',', ' ')}]" : text)}");
            }
        }

        EtcdClientOptions options = ClientSettings.From(context, invocation.Flags);
        if (SystemRoots.AreUnused(options, invocation.Words.Concat(context.Environment.Values)))
        {
            context.HideSystemRoots?.Invoke();
        }

        return new CtlSession(context, invocation.Flags, Printer.From(context, invocation.Flags), options);
    }

    /// <summary>Creates a client without contacting a server.</summary>
    /// <exception cref="CommandException">An endpoint is invalid.</exception>
    public static EtcdClient CreateClient(EtcdClientOptions options)
    {
        try
        {
            return new EtcdClient(options);
        }
        catch (ArgumentException e)
        {
            throw new CommandException(ExitCode.BadConnection, e.Message);
        }
    }

    /// <summary>Makes a client and logs in.</summary>
    /// <exception cref="CommandException">An endpoint makes no sense, or user and password are refused.</exception>
    public async Task<EtcdClient> ConnectAsync(EtcdClientOptions options)
    {
        try
        {
            EtcdClient client = CreateClient(options);
            await LogInAsync(client);
            return client;
        }
        catch (RpcException e)
        {
            await ReportFailuresAsync(e);
            throw new CommandException(ExitCode.BadConnection, ErrorText.Of(e));
        }
    }

    /// <summary>Waits for a call and prints its answer.</summary>
    /// <param name="call">The call.</param>
    /// <param name="answer">Makes the answer of the response.</param>
    /// <param name="failure">Exit code of a failed call.</param>
    /// <param name="explain">Makes the error text of that of the server.</param>
    /// <exception cref="CommandException">The call failed.</exception>
    public async Task<int> PrintAsync<T>(Task<T> call, Func<T, Answer> answer, int failure = ExitCode.Error, Func<string, string>? explain = null)
    {
        await PrintAsync(answer(await TryAsync(call, failure, explain)));
        return ExitCode.Success;
    }

    /// <summary>Prints an answer. The server is asked for its release where the output depends on it.</summary>
    public async Task PrintAsync(Answer answer)
    {
        await LearnReleaseAsync(answer);
        Print(answer);
    }

    /// <summary>Asks the server once for its release, if an answer looks different for another.</summary>
    public async Task LearnReleaseAsync(Answer answer)
    {
        if (Client is not null && !_knowsRelease && Printer.DependsOnRelease(answer))
        {
            await Release.AskAsync(Client);
            _knowsRelease = true;
        }
    }

    /// <summary>Prints an answer as the release has it that is known.</summary>
    public void Print(Answer answer) => Printer.For(Release.Known).Print(answer);

    /// <summary>Waits for a call.</summary>
    /// <inheritdoc cref="PrintAsync"/>
    public async Task<T> TryAsync<T>(Task<T> call, int failure = ExitCode.Error, Func<string, string>? explain = null)
    {
        try
        {
            return await call;
        }
        catch (RpcException e)
        {
            if (e.Code is RpcStatusCode.DeadlineExceeded or RpcStatusCode.Unavailable)
            {
                await ReportFailuresAsync(e);
            }

            throw new CommandException(failure, explain is null ? ErrorText.Of(e) : explain(ErrorText.Of(e)));
        }
    }

    /// <summary>Writes a line to standard error.</summary>
    public void Warn(string line) => _context.Warn(line);

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => Client is { } client ? client.DisposeAsync() : ValueTask.CompletedTask;

    /// <summary>As in etcd, a login waits for a server for the dial timeout, if that is the longer one.</summary>
    private async Task LogInAsync(EtcdClient client)
    {
        long started = _context.Clock.GetTimestamp();
        while (true)
        {
            try
            {
                await client.LogInAsync();
                return;
            }
            catch (RpcException e) when (e.Code == RpcStatusCode.DeadlineExceeded
                && client.Options.RequestTimeout > TimeSpan.Zero && Flags.IsSet(GlobalFlags.DialTimeout)
                && _context.Clock.GetElapsedTime(started) < client.Options.DialTimeout)
            {
                // The client has already paused between its attempts.
            }
        }
    }

    private void NoteFailure(FailedAttempt attempt)
    {
        _failures[attempt.Endpoint] = attempt;
        Outages.Note(attempt);
        if (Flags.Bool(GlobalFlags.Debug))
        {
            _context.Warn($"attempt failed: {attempt.Method} at {attempt.Endpoint}: {attempt.Status}");
        }
    }

    /// <summary>Says what was tried where and who is missing, which the error text of a deadline does not.</summary>
    private async Task ReportFailuresAsync(RpcException failure)
    {
        // With a single endpoint such an error says everything.
        if (failure.IsLasting && Options.Endpoints.Count == 1)
        {
            return;
        }

        IReadOnlyList<string> missing = failure.IsLasting ? [] : await new QuorumReport(Options).ReadAsync();
        foreach (string line in missing)
        {
            _context.Warn(line);
        }

        if (missing.Count > 0)
        {
            return;
        }

        foreach (FailedAttempt attempt in _failures.Values.OrderBy(static a => a.Endpoint, StringComparer.Ordinal))
        {
            _context.Warn($"endpoint {attempt.Endpoint}: {attempt.Status.Message}");
        }

        if (!_failures.IsEmpty && !failure.IsLasting)
        {
            _context.Warn(
                "No endpoint responded in time. Check --endpoints and the TLS flags, and make sure that the servers "
                + "are running.");
        }
    }
}
