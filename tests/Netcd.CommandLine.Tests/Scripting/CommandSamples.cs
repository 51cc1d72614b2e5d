using Netcd.CommandLine.Commands;

namespace Netcd.CommandLine.Tests.Scripting;

/// <summary>A valid command line for every command of the three programs. "v2" stands for etcdctl in v2 mode.</summary>
internal static class CommandSamples
{
    /// <summary>
    /// The most arguments that each command uses. A command without an entry gets none. DB is a snapshot, DATA is a
    /// data directory, NEW is a path that does not exist, USERS declares users, and SERVER is the server's URL.
    /// </summary>
    private static readonly string[] Arguments =
    [
        "etcd check: --data-dir=DATA",
        "etcd init: --dir NEW a=127.0.0.1", "etcd gateway start: --listen-addr=127.0.0.1:0 --endpoints=SERVER",
        "etcd grpc-proxy start: --listen-addr=127.0.0.1:0 --endpoints=SERVER --data-dir=NEW",
        "etcdctl get: a z", "etcdctl put: k v", "etcdctl del: x y --range", "etcdctl compaction: 1", "etcdctl du: k",
        "etcdctl move-leader: 1", "etcdctl watch: a z --rev=1", "etcdctl history: k", "etcdctl undelete: k",
        "etcdctl diff: --from=1 k", "etcdctl backup: NEW", "etcdctl make-mirror: --prefix=m/ SERVER",
        "etcdctl ls: k", "etcdctl member can-stop: n0", "etcdctl auth apply: --dry-run USERS",
        "etcdctl export: k", "etcdctl import: --dry-run -",
        "etcdctl lock: l", "etcdctl elect: e p", "etcdctl top: --interval=50ms",
        "etcdctl throttle set: user u --rate=9", "etcdctl throttle lift: user u", "etcdctl lease grant: 60",
        "etcdctl lease revoke: 1", "etcdctl lease timetolive: 1", "etcdctl lease keep-alive: 1",
        "etcdctl member add: m --learner --peer-urls=http://127.0.0.1:1", "etcdctl member remove: 1",
        "etcdctl member update: 1 --peer-urls=http://127.0.0.1:1", "etcdctl member promote: 1",
        "etcdctl member replace: m --dry-run", "etcdctl snapshot save: NEW", "etcdctl snapshot status: DB",
        "etcdctl snapshot restore: DB --data-dir=NEW", "etcdctl user add: u:p", "etcdctl user delete: x",
        "etcdctl user get: u", "etcdctl user passwd: u --interactive=false", "etcdctl user grant-role: u r",
        "etcdctl user revoke-role: u r", "etcdctl role add: r", "etcdctl role delete: x", "etcdctl role get: r",
        "etcdctl role grant-permission: r read a z", "etcdctl role revoke-permission: r a z",
        "etcdctl downgrade validate: 3.0", "etcdctl downgrade enable: 3.0",
        "v2 backup: --data-dir=DATA --backup-dir=NEW", "v2 import: --snap=DB", "v2 upgrade: --peer-url=SERVER",
        "v2 mk: a v", "v2 mkdir: b", "v2 rm: c", "v2 rmdir: d", "v2 get: k", "v2 ls: /", "v2 set: k v", "v2 setdir: e",
        "v2 update: k v", "v2 updatedir: e", "v2 watch: --after-index=1 k", "v2 exec-watch: --after-index=1 k -- NEW",
        "v2 member add: m nonsense", "v2 member remove: 1", "v2 member update: 1 http://127.0.0.1:1",
        "v2 user add: u:p", "v2 user get: u", "v2 user remove: x", "v2 user grant: --roles=r x",
        "v2 user revoke: --roles=r x", "v2 user passwd: x", "v2 role add: r", "v2 role get: r", "v2 role remove: x",
        "v2 role grant: --path=/k --read r", "v2 role revoke: --path=/k --read r",
        "etcdutl backup: --data-dir=DATA --backup-dir=NEW", "etcdutl backup list: NEW", "etcdutl backup verify: NEW",
        "etcdutl backup delete: NEW --timeline=1",
        "etcdutl restore: NEW --data-dir=NEW", "etcdutl recover: DATA", "etcdutl du: DB k", "etcdutl hashkv: DB",
        "etcdutl replay: DB DB --data-dir=DATA",
        "etcdutl check v2store: --data-dir=DATA", "etcdutl defrag: --data-dir=DATA", "etcdutl verify: --data-dir=DATA",
        "etcdutl migrate: --data-dir=DATA --target-version=3.6", "etcdutl migrate04: --data-dir=DATA",
        "etcdutl snapshot status: DB", "etcdutl snapshot restore: DB --data-dir=NEW", "etcdutl bbolt buckets: DB",
        "etcdutl bbolt keys: DB meta", "etcdutl bbolt get: DB meta term", "etcdutl bbolt inspect: DB",
        "etcdutl bbolt stats: DB k", "etcdutl bbolt info: DB", "etcdutl bbolt pages: DB", "etcdutl bbolt page: DB 0",
        "etcdutl bbolt page-item: DB 2 0", "etcdutl bbolt dump: DB 0", "etcdutl bbolt check: DB",
        "etcdutl bbolt compact: -o NEW DB",
    ];

    private static readonly (string Name, bool IsGroup)[] All =
    [
        ("etcd --version", false), ("etcd init", false),
        ("etcd check", false), ("etcd gateway", true), ("etcd gateway start", false),
        ("etcd grpc-proxy", true), ("etcd grpc-proxy start", false),
        .. Below(Etcdctl.CommandTable.Root, "etcdctl"),
        .. Below(Etcdctl.Classic.ClassicTable.Root, "v2"),
        .. Below(Etcdutl.CommandTable.Root, "etcdutl"),
    ];

    /// <summary>The names of the commands, each beginning with its program.</summary>
    public static IEnumerable<string> Commands => All.Where(static c => !c.IsGroup).Select(static c => c.Name);

    /// <summary>The names of the groups, which do nothing without a subcommand.</summary>
    public static IEnumerable<string> Groups => All.Where(static c => c.IsGroup).Select(static c => c.Name);

    /// <summary>Returns the arguments and flags of a command.</summary>
    public static string[] ArgumentsOf(string command) =>
        Array.Find(Arguments, line => line.StartsWith(command + ": ", StringComparison.Ordinal))
            ?[(command.Length + 2)..].Split(' ') ?? [];

    private static IEnumerable<(string, bool)> Below<T>(Command<T> command, string name) => command.Commands
        .Where(static c => !c.IsHidden)
        .SelectMany(c => Below(c, $"{name} {c.Name}"))
        .Prepend((name, command.Run is null));
}
