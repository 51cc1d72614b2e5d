using Netcd.Core.State.Leases;

namespace Netcd.Core.Tests.Leases;

public sealed class MassExpiryTests : IDisposable
{
    private const int Many = 20_000;
    private const long Later = Many + 1;

    private readonly LessorFixture _leases = new(new LessorOptions { ExpiresInBulk = true });

    public MassExpiryTests()
    {
        _leases.Lessor.Promote(TimeSpan.Zero);
        for (int id = 1; id <= Many; id++)
        {
            _leases.Grant(id, 2);
        }

        _leases.Grant(Later, 3);
    }

    [Fact]
    public void All_leases_that_are_due_expire_in_one_tick()
    {
        _leases.Advance(2.5);

        Assert.Equal(Many, _leases.Proposed.Count);
    }

    [Fact]
    public Task Later_lease_does_not_wait_for_a_mass_expiry() => Task.Run(() =>
    {
        _leases.Held = [];
        _leases.Advance(3.5);

        _leases.Held[0].Done.SetResult(true);
        _leases.Held[1].Done.SetResult(true);

        Assert.Contains(Later, _leases.Proposed);
    });

    public void Dispose() => _leases.Dispose();
}
