using System.Collections.Concurrent;
using Netcd.Core.Runtime.Lifecycle;
using Netcd.Core.State.Auth;
using Netcd.Core.State.Watch;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;

namespace Netcd.Core.Api;

/// <summary>
/// Handles watch requests. Thread-safe.
/// <para>
/// When permissions change, watchers whose user can no longer read their range are canceled, whereas etcd lets them
/// continue. The user is remembered by name, so a watch outlives the token that it was created with.
/// </para>
/// </summary>
internal sealed class WatchApi
{
    private readonly AuthApi _auth;
    private readonly WatchHub _hub;
    private readonly ConcurrentDictionary<WatchStream, string?> _users = new();
    private int _isCheckDue;

    /// <summary>Creates the API and subscribes to permission changes.</summary>
    public WatchApi(AuthApi auth, WatchHub hub)
    {
        _auth = auth;
        _hub = hub;
        auth.Changed += OnPermissionsChanged;
    }

    /// <summary>The owner of the background tasks.</summary>
    public required MemberTasks Tasks { get; init; }

    /// <summary>Checks each new watcher if this member was restored, and is otherwise null.</summary>
    public required FutureWatchCheck? FutureWatches { get; init; }

    /// <summary>
    /// Opens a stream for the watches of one client. The caller must end it with <see cref="Close"/>.
    /// </summary>
    public WatchStream Open() => _hub.OpenStream();

    /// <inheritdoc cref="WatchHub.ReportProgress()"/>
    public void ReportProgress() => _hub.ReportProgress();

    /// <summary>Opens a stream and starts a single watcher on it.</summary>
    /// <returns>
    /// An error if the caller cannot be identified. A missing read permission is reported on the stream instead.
    /// </returns>
    public EtcdError Open(in Credentials credentials, WatchCreateRequest request, out WatchStream stream)
    {
        stream = Open();
        EtcdError error = _auth.Identify(credentials, out AuthCaller caller);
        if (error == EtcdError.None)
        {
            Create(caller, stream, request);
        }
        else
        {
            Close(stream);
        }

        return error;
    }

    /// <summary>Starts a watcher, or reports on the stream why it was rejected.</summary>
    /// <returns>The error if the caller is unknown or lacks the permission.</returns>
    public async ValueTask<EtcdError> CreateAsync(
        Credentials credentials, WatchStream stream, WatchCreateRequest request)
    {
        await _auth.WaitForTokenAsync(credentials);
        EtcdError error = _auth.Identify(credentials, out AuthCaller caller);
        if (error == EtcdError.None)
        {
            return Create(caller, stream, request);
        }

        stream.Create(request, error);
        return error;
    }

    /// <summary>Returns the number of synced watchers on this member whose range contains a key.</summary>
    public int CountOf(ReadOnlySpan<byte> key) => _hub.CountOf(key);

    /// <summary>The open streams that have created a watcher, with their users.</summary>
    internal IEnumerable<KeyValuePair<WatchStream, string?>> Streams => _users;

    /// <summary>Closes a stream and removes all its watchers.</summary>
    public void Close(WatchStream stream)
    {
        _users.TryRemove(stream, out _);
        stream.Dispose();
    }

    private EtcdError Create(in AuthCaller caller, WatchStream stream, WatchCreateRequest request)
    {
        AuthView view = _auth.View;
        _users[stream] = caller.Name;
        WatchRange range = WatchRange.Normalize(request);
        EtcdError error = view.PermitOf(caller).Read(range.Key.Span, range.RangeEnd.Span);
        if (stream.Create(request, error) is { } watcher)
        {
            FutureWatches?.Begin(watcher);
        }

        if (view != _auth.View)
        {
            EndForbidden(stream, caller.Name);
        }

        return error;
    }

    /// <summary>
    /// Runs on the apply loop, which must not wait for the check. Changes in quick succession share one check.
    /// </summary>
    private void OnPermissionsChanged()
    {
        if (!_users.IsEmpty && Interlocked.Exchange(ref _isCheckDue, 1) == 0)
        {
            Tasks.Run("watch permission check", _ => EndForbiddenLaterAsync());
        }
    }

    private async Task EndForbiddenLaterAsync()
    {
        await Task.Yield();
        Interlocked.Exchange(ref _isCheckDue, 0);
        foreach ((WatchStream stream, string? user) in _users)
        {
            EndForbidden(stream, user);
        }
    }

    private void EndForbidden(WatchStream stream, string? user)
    {
        AuthView view = _auth.View;
        Permit permit = view.PermitOf(user is null ? default : new AuthCaller(user, view.Revision));
        stream.Revoke(range => permit.Read(range.Key.Span, range.RangeEnd.Span));
    }
}
