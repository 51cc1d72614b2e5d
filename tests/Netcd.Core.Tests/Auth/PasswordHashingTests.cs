using Netcd.Core.Runtime.World;
using Netcd.Core.State.Auth.Passwords;
using Netcd.Storage.Disk;
using Netcd.TestSupport;

namespace Netcd.Core.Tests.Auth;

public sealed class PasswordHashingTests
{
    private static readonly byte[] Secret = Bcrypt.Hash("secret"u8, Bcrypt.MinCost, new byte[Bcrypt.SaltSize]);

    private readonly HeldWorld _world = new();

    [Fact]
    public async Task A_limited_number_of_threads_check_all_waiting_passwords()
    {
        using var hashing = new PasswordHashing(_world, Bcrypt.MinCost, 2) { Tasks = TestTasks.Create() };
        for (int burst = 0; burst < 2; burst++)
        {
            Task<bool?>[] checks = [.. Enumerable.Range(0, 5).Select(_ => hashing.VerifyAsync("wrong", Secret))];
            Assert.Equal(2, _world.Count);

            _world.Take()();
            _world.Take()();

            Assert.All(checks, static check => Assert.True(check.IsCompleted));
            Assert.All(await Task.WhenAll(checks), static result => Assert.False(result));
        }
    }

    [Fact]
    public async Task More_than_may_wait_are_refused()
    {
        using var hashing = new PasswordHashing(_world, Bcrypt.MinCost, 1) { Tasks = TestTasks.Create() };
        for (int i = 0; i < PasswordHashing.MaxWaiting; i++)
        {
            _ = hashing.VerifyAsync("secret", Secret);
        }

        Assert.Null(await hashing.VerifyAsync("secret", Secret));
        Assert.Null(await hashing.HashAsync("secret"));
    }

    [Fact]
    public async Task An_unknown_user_costs_a_check_and_never_matches()
    {
        using var hashing = new PasswordHashing(_world, Bcrypt.MinCost, 1) { Tasks = TestTasks.Create() };
        Task<bool?> check = hashing.VerifyAsync("", default);
        _world.Take()();
        Assert.False(await check);
    }

    [Fact]
    public async Task A_hash_is_salted_and_too_long_passwords_have_none()
    {
        var hashing = new PasswordHashing(new StepWorld(), Bcrypt.MinCost, 1) { Tasks = TestTasks.Create() };
        byte[]? first = await hashing.HashAsync("secret");
        byte[]? second = await hashing.HashAsync("secret");
        Assert.NotEqual(first, second);
        Assert.True(await hashing.VerifyAsync("secret", first));
        Assert.True(await hashing.VerifyAsync("secret", second));
        Assert.Empty((await hashing.HashAsync(new string('x', 73)))!);
    }

    [Fact]
    public async Task Passwords_are_checked_even_if_no_thread_can_start()
    {
        var hashing = new PasswordHashing(new HeldWorld { HasNoThreads = true }, Bcrypt.MinCost, 1) { Tasks = TestTasks.Create() };

        byte[]? hash = await Soon.Async(hashing.HashAsync("secret"));

        Assert.True(await Soon.Async(hashing.VerifyAsync("secret", hash)));
    }

    [Fact]
    public async Task A_verified_password_needs_no_thread_but_a_wrong_one_or_another_hash_does()
    {
        using PasswordHashing hashing = await WithVerifiedSecretAsync();
        byte[] changed = Bcrypt.Hash("other"u8, Bcrypt.MinCost, new byte[Bcrypt.SaltSize]);

        foreach ((string password, byte[] hash) in new[] { ("wrong", Secret), ("wrong", Secret), ("secret", changed) })
        {
            Assert.False(hashing.MaySkipQueue(password, hash));
            Task<bool?> check = hashing.VerifyAsync(password, hash);
            Assert.False(check.IsCompleted);
            _world.Take()();
            Assert.False(await check);
        }

        Task<bool?> repeated = hashing.VerifyAsync("secret", Secret);
        Assert.Equal(0, _world.Count);
        Assert.True(await repeated);
    }

    [Fact]
    public async Task Passwords_cannot_be_tried_for_free_while_the_queue_is_full()
    {
        using PasswordHashing hashing = await WithVerifiedSecretAsync();
        for (int i = 0; i < PasswordHashing.MaxWaiting; i++)
        {
            _ = hashing.HashAsync("other");
        }

        Assert.True(hashing.MaySkipQueue("secret", Secret));
        Assert.False(hashing.MaySkipQueue("guess", Secret));

        Assert.False(hashing.MaySkipQueue("secret", Secret));
        Assert.Null(await hashing.VerifyAsync("secret", Secret));
    }

    [Fact]
    public async Task Waiting_logins_use_the_result_of_the_first()
    {
        // Without that, these checks would compute for about a minute.
        byte[] hash = Bcrypt.Hash("secret"u8, 10, new byte[Bcrypt.SaltSize]);
        using var hashing = new PasswordHashing(_world, Bcrypt.MinCost, 1) { Tasks = TestTasks.Create() };
        Task<bool?>[] checks = [.. Enumerable.Range(0, 1000).Select(_ => hashing.VerifyAsync("secret", hash))];
        Task<bool?> wrong = hashing.VerifyAsync("wrong", hash);

        await Soon.Async(Task.Run(_world.Take()));

        Assert.All(await Task.WhenAll(checks), static result => Assert.True(result));
        Assert.False(await wrong);
    }

    [Fact]
    public void Use_does_not_extend_the_time_for_which_a_password_is_remembered()
    {
        var world = new StepWorld();
        var verified = new VerifiedPasswords(world);
        VerifiedPasswords.Attempt attempt = verified.AttemptOf("secret"u8, Secret);
        verified.Add(attempt);

        world.ManualClock.Advance(VerifiedPasswords.Lifetime - TimeSpan.FromSeconds(1));
        Assert.True(verified.Contains(attempt));
        world.ManualClock.Advance(TimeSpan.FromSeconds(1));

        Assert.False(verified.Contains(attempt));
        Assert.False(verified.ContainsUnchallenged(attempt));
    }

    [Fact]
    public void The_oldest_password_is_forgotten_at_the_limit()
    {
        var verified = new VerifiedPasswords(new StepWorld());
        VerifiedPasswords.Attempt[] attempts = [.. Enumerable.Range(0, VerifiedPasswords.Capacity + 1)
            .Select(user => verified.AttemptOf("secret"u8, BitConverter.GetBytes(user)))];

        Array.ForEach(attempts, verified.Add);

        Assert.False(verified.Contains(attempts[0]));
        Assert.True(attempts.Skip(1).All(verified.Contains));
    }

    private async Task<PasswordHashing> WithVerifiedSecretAsync()
    {
        var hashing = new PasswordHashing(_world, Bcrypt.MinCost, 1) { Tasks = TestTasks.Create() };
        Task<bool?> first = hashing.VerifyAsync("secret", Secret);
        _world.Take()();
        Assert.True(await first);
        return hashing;
    }

    /// <summary>Keeps background work until the test does it.</summary>
    private sealed class HeldWorld : PlainWorld
    {
        private readonly Queue<Action> _held = new();

        public bool HasNoThreads { get; init; }

        public int Count
        {
            get
            {
                lock (_held)
                {
                    return _held.Count;
                }
            }
        }

        public override TimeProvider Clock => TimeProvider.System;

        public override IDisk Disk => throw new NotSupportedException();

        public override Random Random { get; } = new(1);

        public override void FillSecret(Span<byte> buffer) => Random.NextBytes(buffer);

        public override ILoop CreateLoop(string name, Action turn, Action<Exception> onFault, LoopWaits waits = LoopWaits.Never) => throw new NotSupportedException();

        public override void RunInBackground(string name, Action work)
        {
            lock (_held)
            {
                _held.Enqueue(HasNoThreads ? throw new InsufficientMemoryException() : work);
            }
        }

        public Action Take()
        {
            lock (_held)
            {
                return _held.Dequeue();
            }
        }
    }
}
