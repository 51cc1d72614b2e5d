using Netcd.Core.State.Auth;
using Netcd.Core.State.Auth.Tokens;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Rpc;
using Netcd.TestSupport;

namespace Netcd.Core.Tests.Auth;

public sealed class SimpleTokensTests
{
    private readonly StepWorld _world = new();
    private readonly SimpleTokens _tokens;

    public SimpleTokensTests() => _tokens = new SimpleTokens(_world, TimeSpan.FromSeconds(300));

    [Fact]
    public void A_wall_clock_change_neither_shortens_nor_extends_a_token()
    {
        string token = _tokens.Assign("alice", _tokens.NewSeed(), 1);
        _world.ManualClock.WallClockShift = TimeSpan.FromDays(1);
        Assert.True(_tokens.TryFind(token, At(1), out _));

        _world.ManualClock.WallClockShift = TimeSpan.FromDays(-1);
        _world.ManualClock.Advance(TimeSpan.FromSeconds(301));
        Assert.False(_tokens.TryFind(token, At(1), out _));
    }

    [Fact]
    public void A_held_token_expires_only_after_its_release()
    {
        string token = _tokens.Assign("alice", _tokens.NewSeed(), 1);
        using (_tokens.Hold(token))
        {
            _world.ManualClock.Advance(TimeSpan.FromDays(1));

            // A login removes the expired tokens.
            _tokens.Assign("bob", _tokens.NewSeed(), 2);
        }

        _world.ManualClock.Advance(TimeSpan.FromSeconds(299));
        Assert.True(_tokens.TryFind(token, At(1), out _));
        _world.ManualClock.Advance(TimeSpan.FromSeconds(301));
        Assert.Null(_tokens.Hold(token));
        Assert.False(_tokens.TryFind(token, At(1), out _));
    }

    [Fact]
    public void A_token_has_the_text_of_etcd_and_stands_for_its_user_at_the_current_revision()
    {
        string seed = _tokens.NewSeed();
        Assert.Matches("^[A-Za-z]{16}$", seed);
        Assert.NotEqual(seed, _tokens.NewSeed());
        string token = _tokens.Assign("alice", seed, 72);
        Assert.Equal(seed + ".72", token);
        Assert.True(_tokens.TryFind(token, At(5), out AuthCaller caller));
        Assert.Equal(new AuthCaller("alice", 5), caller);
        Assert.False(_tokens.TryFind(seed + ".73", At(5), out _));
        Assert.False(_tokens.TryFind(token.ToLowerInvariant(), At(5), out _));
    }

    [Fact]
    public void Each_use_renews_a_token_and_disuse_ends_it()
    {
        string token = _tokens.Assign("alice", _tokens.NewSeed(), 1);
        for (int i = 0; i < 3; i++)
        {
            _world.ManualClock.Advance(TimeSpan.FromSeconds(299));
            Assert.True(_tokens.TryFind(token, At(1), out _));
        }

        _world.ManualClock.Advance(TimeSpan.FromSeconds(301));
        Assert.False(_tokens.TryFind(token, At(1), out _));
    }

    [Fact]
    public void Dead_tokens_are_forgotten_at_later_logins()
    {
        string used = _tokens.Assign("alice", _tokens.NewSeed(), 1);
        for (int i = 0; i < 100; i++)
        {
            _tokens.Assign("alice", _tokens.NewSeed(), 2);
        }

        _world.ManualClock.Advance(TimeSpan.FromSeconds(200));
        Assert.True(_tokens.TryFind(used, At(1), out _));
        _world.ManualClock.Advance(TimeSpan.FromSeconds(200));
        _tokens.Assign("bob", _tokens.NewSeed(), 3);
        Assert.Equal(2, _tokens.Count);
        Assert.True(_tokens.TryFind(used, At(1), out _));
    }

    [Fact]
    public void A_flood_of_logins_does_not_end_the_idle_token_of_another_user()
    {
        string idle = _tokens.Assign("bob", "idle", 0);

        Flood("alice", static _ => { });

        Assert.True(_tokens.TryFind(idle, At(1), out _));
    }

    [Fact]
    public void A_flood_of_logins_ends_the_tokens_that_its_user_has_not_used_for_the_longest_time()
    {
        string idle = _tokens.Assign("alice", "idle", 0);
        string busy = _tokens.Assign("alice", "busy", 0);
        string held = _tokens.Assign("alice", "held", 0);
        using IDisposable? stream = _tokens.Hold(held);

        Flood("alice", number => Assert.True(number % 10_000 != 0 || _tokens.TryFind(busy, At(1), out _)));

        Assert.True(_tokens.TryFind(held, At(1), out _));
        Assert.False(_tokens.TryFind(idle, At(1), out _));
    }

    [Fact]
    public void Tokens_that_a_new_password_has_ended_leave_their_room_to_others()
    {
        string oldest = _tokens.Assign("bob", "oldest", 0);
        for (ulong index = 1; index < SimpleTokens.MaxTokens; index++)
        {
            _tokens.Assign("alice", "seed", index);
        }

        _tokens.DropUser("alice");
        _tokens.Assign("bob", "newest", 0);

        Assert.True(_tokens.TryFind(oldest, At(1), out _));
        Assert.Equal(2, _tokens.Count);
    }

    [Fact]
    public void A_new_password_a_deletion_and_disabling_end_tokens()
    {
        AuthFixture auth = AuthFixture.Enabled();
        string alice = auth.Tokens.Assign("alice", auth.Tokens.NewSeed(), 1);
        string bob = auth.Tokens.Assign("bob", auth.Tokens.NewSeed(), 1);
        string root = auth.Tokens.Assign("root", auth.Tokens.NewSeed(), 1);
        auth.Do(InternalRequestKind.AuthUserChangePassword, new AuthUserChangePasswordRequest { Name = "alice", HashedPassword = "bmV3" });
        auth.Do(InternalRequestKind.AuthUserDelete, new AuthUserDeleteRequest { Name = "bob" });
        auth.Do(InternalRequestKind.AuthUserAdd, new AuthUserAddRequest { Name = "bob" });
        Assert.False(auth.Tokens.TryFind(alice, At(1), out _));
        Assert.False(auth.Tokens.TryFind(bob, At(1), out _));
        Assert.True(auth.Tokens.TryFind(root, At(1), out _));
        auth.Do(InternalRequestKind.AuthDisable, new AuthDisableRequest());
        auth.Do(InternalRequestKind.AuthEnable, new AuthEnableRequest());
        Assert.False(auth.Tokens.TryFind(root, At(1), out _));
    }

    [Theory]
    [InlineData("abc.72", 73ul)]
    [InlineData("abc.18446744073709551615", 0ul)]
    [InlineData("abc.99999999999999999999", 0ul)]
    [InlineData("abc.-1", 0ul)]
    [InlineData("abc", 0ul)]
    [InlineData("", 0ul)]
    public void The_entry_is_read_from_the_token(string token, ulong expected) => Assert.Equal(expected, _tokens.EntryOf(token));

    [Fact]
    public void A_snapshot_ends_the_tokens_of_the_users_whose_password_it_changes()
    {
        (AuthFixture lagging, AuthFixture leader) = (AuthFixture.Enabled(), AuthFixture.Enabled());
        string[] tokens =
            [.. ((string[])["alice", "bob", "root"]).Select(user => lagging.Tokens.Assign(user, user, 1))];
        var change = new AuthUserChangePasswordRequest { Name = "alice", HashedPassword = "bmV3" };
        leader.Do(InternalRequestKind.AuthUserChangePassword, change);
        leader.Do(InternalRequestKind.AuthUserDelete, new AuthUserDeleteRequest { Name = "bob" });

        lagging.Store.Restore(leader.Backend);

        Assert.Equal([false, false, true], tokens.Select(token => lagging.Tokens.TryFind(token, lagging.View, out _)));
    }

    // Each token is used once, like that of an etcdctl command.
    private void Flood(string user, Action<int> afterLogin)
    {
        for (int number = 1; number <= 2 * SimpleTokens.MaxTokens; number++)
        {
            string token = _tokens.Assign(user, "seed", (ulong)number);
            _world.ManualClock.Advance(TimeSpan.FromMicroseconds(100));
            Assert.True(_tokens.TryFind(token, At(1), out _));
            afterLogin(number);
        }

        Assert.InRange(_tokens.Count, SimpleTokens.MaxTokens / 2, SimpleTokens.MaxTokens);
    }

    private static AuthView At(ulong revision) => new(true, revision, UserTable.Empty);
}
