using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using Netcd.Core.State.Auth.Passwords;
using Netcd.Core.State.Backend;
using Netcd.Primitives;
using Netcd.Protocol.Auth;
using Netcd.Protocol.Errors;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;

namespace Netcd.Core.State.Auth;

/// <summary>
/// Users, roles and whether authentication is on. The apply loop changes it, inside a backend entry; each change is published as a
/// new <see cref="View"/>, which any thread may read. The effects depend on the log alone.
/// </summary>
internal sealed partial class AuthStore
{
    private readonly IAuthTokens _tokens;
    private readonly PasswordHashing _hashing;
    private readonly Gauge _revisionMetric;
    private readonly ILog _log;
    private AccessRules _rules = new();
    private RestoreRecord? _restore;
    private AuthView _view = new(false, 1, UserTable.Empty);

    /// <summary>Creates an empty store.</summary>
    /// <param name="tokens">Notified of logins and of users whose tokens end.</param>
    /// <param name="hashing">Hashes passwords that an entry of etcd 3.4 carries in clear.</param>
    /// <param name="metrics">Takes the revision.</param>
    /// <param name="log">Takes a line for each change.</param>
    public AuthStore(IAuthTokens tokens, PasswordHashing hashing, MetricRegistry metrics, ILog log)
    {
        _tokens = tokens;
        _hashing = hashing;
        _log = log;
        _revisionMetric = metrics.Gauge("etcd_debugging_auth_revision", "The current revision of auth store.");
        _revisionMetric.Set(1);
    }

    /// <summary>The newest state. Any thread.</summary>
    public AuthView View => Volatile.Read(ref _view);

    /// <summary>Told on the apply loop after each change of <see cref="View"/>.</summary>
    public event Action? Changed;

    /// <summary>The <see cref="AccessDigest"/> of the newest state. Apply loop only.</summary>
    public long Digest { get; private set; }

    /// <summary>What each user and role adds to the <see cref="Digest"/>. Thread-safe.</summary>
    public IReadOnlyDictionary<AccessHolder, ulong> DigestParts => Volatile.Read(ref _rules).Parts;

    /// <summary>User names in order. Apply loop only.</summary>
    public IEnumerable<string> Users => _rules.Users.Keys;

    /// <summary>Role names in order. Apply loop only.</summary>
    public IEnumerable<string> Roles => _rules.Roles.Keys;

    /// <summary>Takes the state of a database: at start, and when a snapshot has replaced the database.</summary>
    public void Restore(IBackendReader backend)
    {
        ulong revision = backend.Get(BucketId.Auth, "authRevision"u8) is { Length: sizeof(ulong) } stored ? BinaryPrimitives.ReadUInt64BigEndian(stored) : 1;
        AuthUser[] before = [.. _rules.Users.Values];
        _rules = new();
        backend.ForEach(BucketId.AuthRoles, (name, value) =>
        {
            Role role = Role.Parser.ParseFrom(value);
            _rules.Put(role.Name.ToStringUtf8(), role);
            return true;
        });
        backend.ForEach(BucketId.AuthUsers, (name, value) =>
        {
            AddUp(User.Parser.ParseFrom(value), revision);
            return true;
        });

        // A snapshot replaces the entries that would have ended these tokens.
        IReadOnlyDictionary<string, AuthUser> after = _rules.Users;
        foreach (AuthUser user in before.Where(user => !HasPassword(after.GetValueOrDefault(user.Name), user.Stored)))
        {
            _tokens.DropUser(user.Name);
        }

        _restore = RestoreRecord.Read(backend);
        Publish(backend.Get(BucketId.Auth, "authEnabled"u8) is [1], Math.Max(revision, 1));
    }

    /// <summary>Sets <see cref="AuthView.Restore"/>. Apply loop only.</summary>
    public void OnRaised(RestoreRecord record)
    {
        _restore = record;
        Publish(View.IsEnabled, View.Revision);
    }

    /// <summary>Finds a role. Apply loop only.</summary>
    public Role? FindRole(string name) => _rules.Roles.GetValueOrDefault(name);

    /// <summary>Turns authentication on. Nothing happens when it is on.</summary>
    public EtcdError Enable(IBackendWriter backend)
    {
        if (View.IsEnabled)
        {
            _log.Info("authentication is already enabled; ignored auth enable request");
            return EtcdError.None;
        }

        if (!_rules.Users.TryGetValue(AuthCaller.Root, out AuthUser? root))
        {
            return EtcdError.RootUserMissing;
        }

        if (!root.IsRoot)
        {
            return EtcdError.RootRoleMissing;
        }

        backend.Put(BucketId.Auth, "authEnabled"u8, [1]);
        Publish(true, View.Revision);
        _log.Info("enabled authentication");
        return EtcdError.None;
    }

    /// <summary>Turns authentication off; all simple tokens end. Nothing happens when it is off.</summary>
    public void Disable(IBackendWriter backend)
    {
        if (!View.IsEnabled)
        {
            return;
        }

        backend.Put(BucketId.Auth, "authEnabled"u8, [0]);
        CountChange(backend, enabled: false);
        _tokens.DropAll();
        _log.Info("disabled authentication");
    }

    /// <summary>Applies a login whose password the proposer has checked.</summary>
    /// <param name="name">User.</param>
    /// <param name="seed">What the proposer's <see cref="IAuthTokens.NewSeed"/> gave.</param>
    /// <param name="index">Index of the entry before the login's.</param>
    /// <param name="token">The token, or empty when it is not decided by the log.</param>
    public EtcdError Authenticate(string name, string seed, ulong index, out string token)
    {
        token = "";
        if (!View.IsEnabled)
        {
            return EtcdError.AuthNotEnabled;
        }

        if (!_rules.Users.TryGetValue(name, out AuthUser? user) || user.HasNoPassword)
        {
            return EtcdError.AuthFailed;
        }

        token = _tokens.Assign(name, seed, index);
        return EtcdError.None;
    }

    private static bool HasPassword([NotNullWhen(true)] AuthUser? user, User of) =>
        user?.Stored.Password == of.Password;

    private void AddUp(User stored) => AddUp(stored, View.Revision + 1);

    private void AddUp(User stored, ulong revision)
    {
        AuthUser? known = View.Find(stored.Name.ToStringUtf8());
        var user = new AuthUser(stored, _rules.Roles)
        {
            PasswordRevision = HasPassword(known, stored) ? known.PasswordRevision : revision,
        };
        _rules.Put(user);
    }

    private void CountChange(IBackendWriter backend, bool enabled)
    {
        ulong revision = View.Revision + 1;
        Invariant.That(revision != 0, "the auth revision overflowed");
        Span<byte> stored = stackalloc byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64BigEndian(stored, revision);
        backend.Put(BucketId.Auth, "authRevision"u8, stored);
        Publish(enabled, revision);
    }

    private void CountChange(IBackendWriter backend) => CountChange(backend, View.IsEnabled);

    private void Publish(bool enabled, ulong revision)
    {
        Volatile.Write(ref _view, new AuthView(enabled, revision, _rules.FreezeUsers()) { Restore = _restore });
        Digest = _rules.DigestOf(enabled);
        _revisionMetric.Set(revision);
        Changed?.Invoke();
    }
}
