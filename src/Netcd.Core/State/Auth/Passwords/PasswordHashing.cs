using System.Text;
using Netcd.Core.Runtime.Lifecycle;
using Netcd.Core.Runtime.World;

namespace Netcd.Core.State.Auth.Passwords;

/// <summary>
/// Hashes and checks passwords on background threads. A limited number run at once, and at
/// most <see cref="MaxWaiting"/> wait; more are refused. Thread-safe.
/// </summary>
internal sealed class PasswordHashing : IDisposable
{
    /// <summary>Most callers that may wait.</summary>
    public const int MaxWaiting = 1024;

    /// <summary>A hash of no known password, so that an unknown user takes as long as a wrong password.</summary>
    private static readonly byte[] Decoy = "$2a$10$wjyYg0Bt3W3zv2bNQ0D0KODBoZOgqV4A9p1gR4rj1Zf1mK3Xw2d2W"u8.ToArray();

    private static readonly Task<bool?> Accepted = Task.FromResult<bool?>(true);

    private readonly IWorld _world;
    private readonly int _cost;
    private readonly int _parallelism;
    private readonly Lock _lock = new();
    private readonly Queue<Action> _waiting = new();
    private readonly VerifiedPasswords _verified;
    private int _threads;

    /// <summary>Creates it.</summary>
    /// <param name="world">Gives threads and salt.</param>
    /// <param name="cost">Cost of new hashes, see <see cref="Bcrypt"/>.</param>
    /// <param name="parallelism">Passwords worked on at once, at least 1.</param>
    public PasswordHashing(IWorld world, int cost, int parallelism)
    {
        _world = world;
        _verified = new(world);
        _cost = cost;
        _parallelism = parallelism;
    }

    /// <summary>The owner of the background tasks.</summary>
    public required MemberTasks Tasks { get; init; }

    /// <summary>Hashes a password on this thread, which takes long.</summary>
    /// <param name="password">The password.</param>
    /// <param name="hash">The result.</param>
    /// <param name="current">The user's hash. It is the result if it has this password and the configured cost.</param>
    /// <returns>False when the password is longer than <see cref="Bcrypt.MaxPasswordBytes"/>.</returns>
    public bool TryHash(string password, out byte[] hash, ReadOnlySpan<byte> current = default)
    {
        hash = [];
        byte[] bytes = Encoding.UTF8.GetBytes(password);
        if (bytes.Length > Bcrypt.MaxPasswordBytes)
        {
            return false;
        }

        if (Bcrypt.CostOf(current) == _cost && Bcrypt.Verify(bytes, current))
        {
            hash = current.ToArray();
            return true;
        }

        Span<byte> salt = stackalloc byte[Bcrypt.SaltSize];
        _world.FillSecret(salt);
        hash = Bcrypt.Hash(bytes, _cost, salt);
        return true;
    }

    /// <summary>Hashes a password in the background.</summary>
    /// <returns>Null when too many wait; an empty hash when the password is too long.</returns>
    public Task<byte[]?> HashAsync(string password, ReadOnlyMemory<byte> current = default) =>
        RunAsync(() => TryHash(password, out byte[] hash, current.Span) ? hash : [], null);

    /// <summary>Checks a password in the background, unless it was verified recently.</summary>
    /// <param name="password">What the client gave.</param>
    /// <param name="hash">The stored hash; empty for a user that does not exist, which takes as long and never matches.</param>
    /// <returns>Null when too many wait.</returns>
    public Task<bool?> VerifyAsync(string password, ReadOnlyMemory<byte> hash)
    {
        byte[] bytes = Encoding.UTF8.GetBytes(password);
        VerifiedPasswords.Attempt attempt = _verified.AttemptOf(bytes, hash.Span);
        return RunAsync<bool?>(
            () => Verify(bytes, hash.Span, attempt), null, () => _verified.Contains(attempt) ? Accepted : null);
    }

    /// <summary>
    /// Checks on this thread the password of a v2 request whose user has changed since it began. Many watches may share
    /// such a password, so a refusal is remembered too.
    /// </summary>
    public bool VerifyAgain(string password, string hash)
    {
        (byte[] bytes, byte[] stored) = (Encoding.UTF8.GetBytes(password), Encoding.ASCII.GetBytes(hash));
        VerifiedPasswords.Attempt attempt = _verified.AttemptOf(bytes, stored);
        if (!_verified.Contains(attempt.Refusal) && Verify(bytes, stored, attempt))
        {
            return true;
        }

        _verified.Add(attempt.Refusal);
        return false;
    }

    /// <summary>Returns whether a password is known to be right, so that it need not wait for its turn.</summary>
    public bool MaySkipQueue(string password, ReadOnlySpan<byte> hash) =>
        _verified.ContainsUnchallenged(_verified.AttemptOf(Encoding.UTF8.GetBytes(password), hash));

    /// <summary>Does nothing, because the threads end when no password waits.</summary>
    public void Dispose()
    {
    }

    private bool Verify(byte[] password, ReadOnlySpan<byte> hash, VerifiedPasswords.Attempt attempt)
    {
        // The same password may have been verified while this one waited.
        if (_verified.Contains(attempt))
        {
            return true;
        }

        bool matches = Bcrypt.Verify(password, hash.IsEmpty ? Decoy : hash) && !hash.IsEmpty;
        if (matches)
        {
            _verified.Add(attempt);
        }

        return matches;
    }

    private Task<T> RunAsync<T>(Func<T> work, T refused, Func<Task<T>?>? recall = null)
    {
        var done = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_lock)
        {
            if (_waiting.Count >= MaxWaiting)
            {
                return Task.FromResult(refused);
            }

            // A full queue refuses the right password too, because wrong ones could otherwise be ruled out for free.
            if (recall?.Invoke() is { } known)
            {
                return known;
            }

            _waiting.Enqueue(Run);
            if (_threads >= _parallelism)
            {
                return done.Task;
            }

            _threads++;
        }

        try
        {
            _world.RunInBackground("password", RunAll);
        }
        catch (OutOfMemoryException)
        {
            // The process cannot start a thread. Other passwords may already rely on this one.
            Tasks.RunWorker("password", RunAll);
        }

        return done.Task;

        void Run()
        {
            try
            {
                done.SetResult(work());
            }
            catch (Exception e)
            {
                done.SetException(e);
            }
        }
    }

    // With a low bcrypt cost, starting a thread for each password would be a large part of the work.
    private void RunAll()
    {
        while (TryTake() is { } next)
        {
            next();
        }
    }

    private Action? TryTake()
    {
        lock (_lock)
        {
            _threads -= _waiting.TryDequeue(out Action? next) ? 0 : 1;
            return next;
        }
    }
}
