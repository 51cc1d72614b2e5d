using System.Collections.Immutable;
using System.Net;
using Netcd.Core.Api;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Sharing;
using Netcd.Rpc;
using Netcd.Rpc.Calls;
using Netcd.Server.Calls;
using Netcd.Server.Limits;

namespace Netcd.Server.Sharing;

/// <summary>The temporary limits that an operator has put on users and addresses at this member. Thread-safe.</summary>
internal sealed class Throttles(AuthApi auth, CallerAuthenticator callers, TimeProvider clock)
{
    private const int MaxCount = 1000;
    private static readonly TimeSpan MaxDuration = TimeSpan.FromDays(7);
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(1);

    private ImmutableDictionary<(string User, string Address), Entry> _entries = [];

    /// <summary>Sets or lifts a throttle.</summary>
    /// <exception cref="RpcException">The throttle is invalid.</exception>
    public void Set(Throttle throttle)
    {
        if (ProblemOf(throttle) is { } problem)
        {
            throw new RpcException(RpcStatusCode.InvalidArgument, problem);
        }

        (string, string) key = (throttle.User, Normalize(throttle.Address) ?? "");
        var entry = new Entry(throttle, clock.GetTimestamp(), throttle.Rate > 0 ? new(throttle.Rate, clock) : null);
        ImmutableInterlocked.Update(ref _entries, entries => entries.SetItem(key, entry));
        DropExpired();
    }

    /// <summary>Returns the throttles in force, with their remaining times.</summary>
    public IEnumerable<Throttle> List() => _entries
        .Select(e => new Throttle(e.Value.Throttle) { Address = e.Key.Address, Milliseconds = TimeLeft(e.Value) })
        .Where(static throttle => throttle.Milliseconds > 0);

    /// <summary>Forgets expired throttles, so that calls stop looking for them.</summary>
    public void DropExpired() => ImmutableInterlocked.Update(
        ref _entries, all => all.RemoveRange(all.Where(e => TimeLeft(e.Value) <= 0).Select(static e => e.Key)));

    /// <summary>Adds the throttles to the admission of calls.</summary>
    public Func<RpcCall, ValueTask> After(Func<RpcCall, ValueTask> admit) =>
        call => _entries.IsEmpty ? admit(call) : AdmitAsync(call, admit(call));

    // .NET also parses "10.1" and "[::1]:2379", which are more likely mistakes.
    private static string? Normalize(string text) =>
        IPAddress.TryParse(text, out IPAddress? address)
        && (text.Contains(':') ? !text.Contains("]:", StringComparison.Ordinal) : address.ToString() == text)
            ? (address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address).ToString()
            : null;

    private string? ProblemOf(Throttle throttle) =>
        (throttle.User.Length == 0) == (throttle.Address.Length == 0) ? "name either a user or an address"
        : throttle.Address.Length > 0 && Normalize(throttle.Address) is null
            ? $"\"{throttle.Address}\" is not an IP address; write one address without a port"
        : throttle.Milliseconds == 0 ? null
        : throttle.Rate < 0 || throttle.Milliseconds < 0 ? "the rate and the duration must not be negative"
        : throttle.Milliseconds > MaxDuration.TotalMilliseconds
            ? $"a throttle lasts at most {MaxDuration.TotalHours}h; use --quota-file for a permanent limit"
        : _entries.Count >= MaxCount ? $"there are already {MaxCount} throttles; lift some first"
        : throttle.User.Length == 0 ? null
        : IsRoot(throttle.User) ? $"user \"{throttle.User}\" has the root role and cannot be throttled"
        : auth.View.IsEnabled ? (auth.View.Find(throttle.User) is null ? $"user \"{throttle.User}\" not found" : null)
        : callers.CertificatesNameUsers ? null
        : "authentication is disabled, so requests have no user; throttle an address instead";

    private bool IsRoot(string user) => user == Core.State.Auth.AuthCaller.Root || auth.View.Find(user)?.IsRoot == true;

    private long TimeLeft(Entry entry) =>
        entry.Throttle.Milliseconds - (long)clock.GetElapsedTime(entry.Began).TotalMilliseconds;

    private async ValueTask AdmitAsync(RpcCall call, ValueTask admitted)
    {
        await admitted;
        string user = callers.UserOf(call) ?? "";
        if ((Overload.AppliesTo(call.Method) || call.Method.Name is "Watch" or "Proclaim") && !IsRoot(user))
        {
            await WaitAsync(call, user, "");
            await WaitAsync(call, "", ClientAddress.HostOf(ClientAddress.Of(call)));
        }
    }

    private async ValueTask WaitAsync(RpcCall call, string user, string address)
    {
        if (!_entries.TryGetValue((user, address), out Entry? entry) || TimeLeft(entry) <= 0)
        {
            return;
        }

        // A refusal is delayed too, because a client that retries immediately would otherwise keep a processor busy.
        TimeSpan wait = entry.Turns?.Reserve("", MaxWait) ?? TimeSpan.MaxValue;
        await Task.Delay(wait < MaxWait ? wait : MaxWait, clock);

        // A caller with an expired token may be root. It logs in again only if the handler refuses it for that reason.
        if (wait > MaxWait && auth.RequireUser(callers.CredentialsOf(call), out _) == EtcdError.None)
        {
            throw new RpcException(
                RpcStatusCode.ResourceExhausted,
                $"etcdserver: an operator has {(entry.Turns is null ? "blocked" : "throttled")} "
                + (user.Length > 0 ? $"user \"{user}\"" : $"address {address}"));
        }
    }

    private sealed record Entry(Throttle Throttle, long Began, RateBuckets? Turns);
}
