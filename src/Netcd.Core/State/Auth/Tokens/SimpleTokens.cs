using System.Collections.Concurrent;
using System.Globalization;
using Netcd.Core.Runtime.World;
using Netcd.Protocol.Errors;

namespace Netcd.Core.State.Auth.Tokens;

/// <summary>
/// Random tokens that every member keeps in memory: 16 letters, a dot, and the index of the entry before the login. A token lives
/// until it was not used for the TTL. When there are <see cref="MaxTokens"/>, the users with the most tokens lose those
/// that they have not used for the longest time, so a flood of logins does not log out other clients.
/// </summary>
internal sealed class SimpleTokens : IAuthTokens
{
    /// <summary>Most tokens that are known at once.</summary>
    public const int MaxTokens = 1 << 17;

    // Making room sorts the whole table, so it frees many places at once.
    private const int KeptTokens = MaxTokens / 4 * 3;
    private const int SeedLength = 16;
    private const string Letters = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";

    private readonly IWorld _world;
    private readonly long _ttl;
    private readonly ConcurrentDictionary<string, Login> _logins = new(StringComparer.Ordinal);

    /// <summary>Tokens in the order of their next look at whether they still live. Apply loop only.</summary>
    private readonly Queue<Login> _order = new();

    /// <summary>Creates an empty table.</summary>
    /// <param name="world">Gives time and secret letters.</param>
    /// <param name="ttl"><c>--auth-token-ttl</c>.</param>
    public SimpleTokens(IWorld world, TimeSpan ttl)
    {
        _world = world;
        _ttl = (long)Math.Min(ttl.TotalSeconds * world.ExpiryClock.TimestampFrequency, long.MaxValue / 4);
    }

    /// <summary>How many tokens are known, the dead ones that nobody looked at included.</summary>
    public int Count => _logins.Count;

    /// <inheritdoc/>
    public string NewSeed()
    {
        // Bytes from the largest multiple of 52 on are thrown away, so that every letter is equally likely.
        const int fair = 256 / 52 * 52;
        Span<char> seed = stackalloc char[SeedLength];
        Span<byte> secret = stackalloc byte[2 * SeedLength];
        for (int length = 0; length < SeedLength;)
        {
            _world.FillSecret(secret);
            for (int i = 0; i < secret.Length && length < SeedLength; i++)
            {
                if (secret[i] < fair)
                {
                    seed[length++] = Letters[secret[i] % Letters.Length];
                }
            }
        }

        return new string(seed);
    }

    /// <inheritdoc/>
    public string Assign(string user, string seed, ulong index)
    {
        string token = string.Create(CultureInfo.InvariantCulture, $"{seed}.{index}");
        long now = _world.ExpiryClock.GetTimestamp();
        RemoveDead(now);
        if (_order.Count >= MaxTokens)
        {
            MakeRoom();
        }

        var login = new Login(token, user, now + _ttl);
        _logins[token] = login;
        _order.Enqueue(login);
        return token;
    }

    /// <inheritdoc/>
    public EtcdError TryIssue(string assigned, string user, AuthView view, out string token)
    {
        token = assigned;
        return EtcdError.None;
    }

    /// <inheritdoc/>
    public bool TryFind(string token, AuthView view, out AuthCaller caller)
    {
        Login? login = Use(token);
        caller = login is null ? default : new AuthCaller(login.User, view.Revision);
        return login is not null;
    }

    /// <inheritdoc/>
    public IDisposable? Hold(string token) => Use(token) is { } login ? new Usage(this, login) : null;

    /// <inheritdoc/>
    public ulong EntryOf(string token)
    {
        int dot = token.IndexOf('.', StringComparison.Ordinal);
        return dot >= 0 && ulong.TryParse(token.AsSpan(dot + 1), NumberStyles.None, CultureInfo.InvariantCulture, out ulong index) && index < ulong.MaxValue ? index + 1 : 0;
    }

    /// <inheritdoc/>
    public void DropUser(string user)
    {
        foreach (Login login in _logins.Values.Where(login => login.User == user))
        {
            Remove(login);
        }
    }

    /// <inheritdoc/>
    public void DropAll()
    {
        _logins.Clear();
        _order.Clear();
    }

    private Login? Use(string token)
    {
        long now = _world.ExpiryClock.GetTimestamp();
        if (!_logins.TryGetValue(token, out Login? login) || login.IsExpired(now))
        {
            return null;
        }

        login.Expires = now + _ttl;
        return login;
    }

    private void RemoveDead(long now)
    {
        while (_order.TryPeek(out Login? login) && (login.IsDropped || login.NextLook < now))
        {
            _order.Dequeue();
            if (login.IsExpired(now))
            {
                Remove(login);
            }
            else if (!login.IsDropped)
            {
                login.NextLook = login.Expires < now ? now + _ttl : login.Expires;
                _order.Enqueue(login);
            }
        }
    }

    private void MakeRoom()
    {
        Login[] logins = [.. _order.Where(static login => !login.IsDropped)];
        long[] keys = Array.ConvertAll(logins, static login => login.IsHeld ? long.MinValue : -login.Expires);
        Array.Sort(keys, logins);

        // Each user's most recently used token comes first, then each user's second one, and so on.
        Dictionary<string, long> ranks = [];
        for (int i = 0; i < logins.Length; i++)
        {
            long rank = ranks[logins[i].User] = ranks.GetValueOrDefault(logins[i].User) + 1;
            keys[i] = (rank * MaxTokens) + i;
        }

        Array.Sort(keys, logins);
        foreach (Login login in logins.Skip(KeptTokens))
        {
            Remove(login);
        }

        for (int left = _order.Count; left > 0; left--)
        {
            if (_order.Dequeue() is { IsDropped: false } login)
            {
                _order.Enqueue(login);
            }
        }
    }

    private void Remove(Login login)
    {
        login.IsDropped = true;
        _logins.TryRemove(new KeyValuePair<string, Login>(login.Token, login));
    }

    private sealed class Usage : IDisposable
    {
        private readonly SimpleTokens _tokens;
        private Login? _login;

        public Usage(SimpleTokens tokens, Login login)
        {
            (_tokens, _login) = (tokens, login);
            login.AddHolders(1);
        }

        public void Dispose()
        {
            if (Interlocked.Exchange(ref _login, null) is { } login)
            {
                // In this order, the token never appears to be both unused and past its time.
                login.Expires = _tokens._world.ExpiryClock.GetTimestamp() + _tokens._ttl;
                login.AddHolders(-1);
            }
        }
    }

    private sealed class Login(string token, string user, long expires)
    {
        private long _expires = expires;
        private int _holders;

        public string Token => token;

        public string User => user;

        /// <summary>Clock timestamp; each use moves it.</summary>
        public long Expires
        {
            get => Volatile.Read(ref _expires);
            set => Volatile.Write(ref _expires, value);
        }

        public long NextLook { get; set; } = expires;

        public bool IsDropped { get; set; }

        public bool IsHeld => Volatile.Read(ref _holders) != 0;

        public bool IsExpired(long now) => !IsHeld && Expires < now;

        public void AddHolders(int count) => Interlocked.Add(ref _holders, count);
    }
}
