using System.Diagnostics.CodeAnalysis;

namespace Netcd.Backup.Stores;

/// <summary>Fetches credentials when they are first needed and renews them before they expire. Thread-safe.</summary>
/// <param name="fetch">Gets new credentials, or throws <see cref="IOException"/>.</param>
/// <param name="clock">Is compared with the expiration.</param>
internal sealed class CredentialCache(Func<AwsCredentials> fetch, TimeProvider clock)
{
    private static readonly TimeSpan Margin = TimeSpan.FromMinutes(15);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(10);

    // A profile does not say when its keys expire, and another program may rewrite it at any time.
    private static readonly TimeSpan RereadInterval = TimeSpan.FromMinutes(1);

    private readonly Lock _lock = new();
    private AwsCredentials? _current;
    private DateTimeOffset _renewal;

    [MemberNotNullWhen(true, nameof(_current))]
    private bool HasValid => _current is not null && !(_current.Expiration <= clock.GetUtcNow());

    /// <summary>Returns valid credentials. If a renewal fails, the old ones are used until they expire.</summary>
    /// <exception cref="IOException">There are none.</exception>
    public AwsCredentials Get()
    {
        lock (_lock)
        {
            DateTimeOffset now = clock.GetUtcNow();
            if (_current is not null && now < _renewal)
            {
                return _current;
            }

            try
            {
                _current = HasValid ? fetch() : FetchWithRetries();
                _renewal = _current.Expiration - now is { } life
                    ? now + (life > 2 * Margin ? life - Margin : life / 2)
                    : now + RereadInterval;
            }
            catch (IOException) when (HasValid)
            {
                _renewal = clock.GetUtcNow() + RetryInterval;
                _renewal = _current.Expiration < _renewal ? _current.Expiration.Value : _renewal;
            }
            catch (IOException e)
            {
                e.Because(FailureCause.Credentials);
                throw;
            }

            return _current;
        }
    }

    /// <summary>Discards credentials that the server has rejected, and returns whether there are others now.</summary>
    /// <exception cref="IOException">New credentials cannot be fetched.</exception>
    public bool TryReplace(AwsCredentials rejected)
    {
        lock (_lock)
        {
            _current = _current == rejected ? null : _current;
            AwsCredentials next = Get();
            return (next.KeyId, next.Secret, next.SessionToken)
                != (rejected.KeyId, rejected.Secret, rejected.SessionToken);
        }
    }

    private AwsCredentials FetchWithRetries()
    {
        for (var backoff = new Backoff(clock); ;)
        {
            try
            {
                return fetch();
            }
            catch (TransientRequestException) when (backoff.TrySchedule())
            {
                backoff.WaitAsync().GetAwaiter().GetResult();
            }
        }
    }
}
