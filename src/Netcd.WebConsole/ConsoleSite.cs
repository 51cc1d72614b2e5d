using System.Runtime.CompilerServices;
using Netcd.Client;
using Netcd.Client.Watch;
using Netcd.Diagnosis.Answers;
using Netcd.Diagnosis.Checks;
using Netcd.Diagnosis.Risks;
using Netcd.Diagnosis.Sampling;
using Netcd.Rpc;
using Netcd.WebConsole.Answers;
using Netcd.WebConsole.Checks;
using Netcd.WebConsole.Http;
using Netcd.WebConsole.Keys;
using Netcd.WebConsole.Live;
using Netcd.WebConsole.Page;
using Netcd.WebConsole.Sessions;

namespace Netcd.WebConsole;

/// <summary>The console: a page at <c>/console</c> and the JSON API behind it at <c>/console/api/</c>. Thread-safe.</summary>
/// <param name="settings">What it stands in front of.</param>
internal sealed class ConsoleSite(ConsoleSettings settings) : IAsyncDisposable
{
    private const string Page = "/console";
    private const string Api = "/console/api/";
    private const string OwnHeader = "X-Netcd-Console";
    private const int LongestLogin = 16 * 1024;

    private readonly ViewerSessions _sessions = new(settings);
    private readonly ConditionalWeakTable<Viewer, ViewerDiagnosis> _diagnoses = [];
    private readonly LiveCalls _live = new(settings.Clock);
    private readonly ExpensiveCalls _longCalls = new(settings.Clock);

    /// <inheritdoc cref="ViewerSessions.History"/>
    internal SampleHistory History => _sessions.History;

    /// <summary>Answers a request. Outside of <c>/console</c> there is nothing but the way to it.</summary>
    public async ValueTask HandleAsync(ConsoleExchange exchange)
    {
        SecurityHeaders.Set(exchange);
        try
        {
            if (exchange.Path.StartsWith(Api, StringComparison.Ordinal))
            {
                exchange.SetHeader("Cache-Control", "no-store");
                await AnswerAsync(exchange, exchange.Path[Api.Length..]);
            }
            else if (exchange.Path == Page || exchange.Path.StartsWith(Page + "/", StringComparison.Ordinal))
            {
                await PageFiles.WriteAsync(exchange);
            }
            else if (exchange.Path == "/")
            {
                exchange.SetHeader("Location", Page);
                await exchange.WriteAsync(303, "text/plain", default);
            }
            else
            {
                throw ConsoleException.NotFound($"{exchange.Path} was not found.", "The console is at /console.");
            }
        }
        catch (ConsoleException e)
        {
            await RefuseAsync(exchange, e);
        }
        catch (RpcException e)
        {
            await RefuseAsync(exchange, CallFailure.Explain(e));
        }
        catch (ObjectDisposedException e) when (e.ObjectName == typeof(EtcdClient).FullName)
        {
            // Signing out disposes the session's client, also while one of its requests is in progress.
            await RefuseAsync(exchange, ConsoleException.Unauthenticated("Your session has ended."));
        }
        catch (WatchCanceledException e)
        {
            await RefuseAsync(exchange, CallFailure.Explain(new RpcException(e.Code, e.Message)));
        }
        catch (OperationCanceledException) when (exchange.Aborted.IsCancellationRequested)
        {
            // Nobody is there to be answered.
            return;
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _sessions.DisposeAsync();
        _longCalls.Dispose();
    }

    private static ValueTask RefuseAsync(ConsoleExchange exchange, ConsoleException e) =>
        exchange.WriteAsync(new ErrorAnswer(e.Message, e.Remedy, e.Code), e.Status);

    private ValueTask AnswerAsync(ConsoleExchange exchange, string call)
    {
        bool isChange = exchange.Method is not ("GET" or "HEAD");
        if (isChange && exchange.Header(OwnHeader) is null)
        {
            throw new ConsoleException(403, "forbidden", $"The header {OwnHeader} is missing.", $"Send '{OwnHeader}: 1' with every request that changes data.");
        }

        if (isChange && call is not ("session" or "decode") && settings.IsReadOnly)
        {
            throw new ConsoleException(403, "readOnly", "This console is read-only.", settings.RemedyOfReadOnly);
        }

        if (exchange.Restriction is { } restriction && !IsAllowedDespite(restriction, exchange.Method, call))
        {
            throw new ConsoleException(403, "forbidden", restriction.Reason, restriction.Remedy);
        }

        Viewer viewer = _sessions.Find(exchange);
        return (exchange.Method, call) switch
        {
            ("GET", "session") => DescribeAsync(exchange, viewer),
            ("POST", "session") => SignInAsync(exchange),
            ("DELETE", "session") => SignOutAsync(exchange),
            ("GET", "overview") => OverviewAsync(exchange, viewer),
            ("GET", "series") => SeriesAsync(exchange, viewer),
            ("GET", "keys") when new Query(exchange.Query).Number("values") > 0 =>
                InTurnAsync(exchange, viewer, KeyCalls.ListWithValuesAsync),
            ("GET", "keys") => KeyCalls.ListAsync(exchange, viewer),
            ("DELETE", "keys") => PrefixCalls.DeleteAsync(exchange, viewer),
            ("GET", "export") => InTurnAsync(exchange, viewer, PrefixCalls.ExportAsync),
            ("GET", "key") => KeyCalls.ReadAsync(exchange, viewer),
            ("PUT", "key") => KeyCalls.WriteAsync(exchange, viewer, settings.MaxRequestBytes),
            ("DELETE", "key") => KeyCalls.DeleteAsync(exchange, viewer),
            ("POST", "decode") => InTurnAsync(exchange, viewer, KeyCalls.DecodeAsync),
            ("GET", "search") => InTurnAsync(exchange, viewer, KeyCalls.SearchAsync),
            ("GET", "history") => InTurnAsync(exchange, viewer, KeyCalls.HistoryAsync),
            ("GET", "deleted") => InTurnAsync(exchange, viewer, KeyCalls.DeletedAsync),
            ("GET" or "POST", "restore") => InTurnAsync(exchange, viewer, RestoreCall.RunAsync),
            ("GET", "live") => InTurnAsync(exchange, viewer, _live.ReadAsync),
            ("GET", "largest") => InTurnAsync(exchange, viewer, LiveCalls.LargestAsync),
            ("GET", "load") => InTurnAsync(exchange, viewer, LiveCalls.LoadAsync),
            ("GET", "lease") => InTurnAsync(exchange, viewer, LiveCalls.LeaseAsync),
            ("GET", "users") => InTurnAsync(exchange, viewer, UserList.ReadAsync),
            ("GET", "watch") => KeyCalls.WatchAsync(exchange, viewer, settings.Stopping),
            _ => throw ConsoleException.NotFound($"Unknown API call: {exchange.Method} {call}.", "docs/reference/console.md lists the calls."),
        };
    }

    private static bool IsAllowedDespite(ConsoleRestriction restriction, string method, string call) =>
        (method, call) switch
        {
            ("GET" or "DELETE", "session") or ("GET", "overview") => true,
            ("GET", "series") => !restriction.HidesMembers,
            _ => false,
        };

    private ValueTask InTurnAsync(
        ConsoleExchange exchange, Viewer viewer, Func<ConsoleExchange, Viewer, Task<IAnswer>> call) =>
        _longCalls.AnswerAsync(exchange, () => call(exchange, viewer));

    private async ValueTask DescribeAsync(ConsoleExchange exchange, Viewer viewer)
    {
        SessionAnswer session = await SessionApi.DescribeAsync(viewer, settings, exchange.Aborted);

        // Signing in would not help, so the page must show the reason of the refusal instead of its sign-in form.
        await exchange.WriteAsync(
            exchange.Restriction is null ? session : session with { NeedsLogin = false, CanWrite = false });
    }

    private async ValueTask SignInAsync(ConsoleExchange exchange)
    {
        LoginRequest login = await exchange.ReadAsync(LongestLogin, LoginRequest.Of);
        await DescribeAsync(exchange, await _sessions.SignInAsync(exchange, login.Name ?? "", login.Password ?? ""));
    }

    private async ValueTask SignOutAsync(ConsoleExchange exchange)
    {
        await _sessions.SignOutAsync(exchange);
        await exchange.WriteAsync(204, "application/json", default);
    }

    private static async ValueTask SeriesAsync(ConsoleExchange exchange, Viewer viewer)
    {
        bool isHidden = (await viewer.Access.ReadAsync(exchange.Aborted)).NeedsLogin;
        int every = (int)ClusterSampler.Interval.TotalMilliseconds;
        await exchange.WriteAsync(new SeriesAnswer(every, isHidden ? [] : viewer.Sampler.History.Points));
    }

    private async ValueTask OverviewAsync(ConsoleExchange exchange, Viewer viewer)
    {
        ClusterSample sample = await viewer.Sampler.LookAsync().WaitAsync(exchange.Aborted);
        KeyAccess? access =
            exchange.Restriction is { HidesMembers: true } ? null : await viewer.Access.ReadAsync(exchange.Aborted);
        if (access is null or { NeedsLogin: true })
        {
            await exchange.WriteAsync(Overview.ForStrangers(sample));
            return;
        }

        Findings more = exchange.Restriction is { } restriction
            ? ViewerDiagnosis.Skipped(restriction.Reason)
            : await _diagnoses.GetValue(viewer, static v => new(v.Client)).ReadAsync(sample, access, exchange.Aborted);
        await exchange.WriteAsync(Overview.Of(sample, viewer.Sampler.History.Growth, more));
    }
}
