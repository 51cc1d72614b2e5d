using Google.Protobuf;
using Netcd.Core.Bootstrap;
using Netcd.Core.Host;
using Netcd.Core.State.Backend;
using Netcd.Protocol.Auth;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Simulation.Clients;
using Netcd.Simulation.Cluster;
using Netcd.Storage.Bolt;
using Netcd.Telemetry.Logging;

namespace Netcd.Simulation.Stories;

/// <summary>
/// Takes random steps that are harmless on etcd. Each must succeed, no guard may object, and no member may find a
/// difference or repair itself.
/// </summary>
internal sealed class SoundOperator
{
    private const string Database = "/data/member/snap/db";
    private const string RoleName = "app";

    private readonly StoryCluster _story;
    private readonly List<SimMachine> _members = [];
    private SimMachine? _forced;

    private SoundOperator(SimCluster cluster) => _story = new StoryCluster(cluster);

    private SimCluster Cluster => _story.Cluster;

    private SimMachine Any => _members[_story.Random.Next(_members.Count)];

    public static void Run(SimCluster cluster, int seed)
    {
        var person = new SoundOperator(cluster);
        person.Take(person.Bootstrap);
        for (int left = 4 + (int)((uint)seed % 3); left > 0; left--)
        {
            Action[] steps = person.Possible();
            person.Take(steps[person._story.Random.Next(steps.Length)]);
        }
    }

    private Action[] Possible() =>
    [
        RestartOne, RestartAll, Provision, Migrate, RestoreAll, FailOverTwice,
        .. _members.Count < 4 ? (Action[])[Add, Add] : [],
        .. _members.Count > 1 ? (Action[])[Remove, Replace, Force, RescueLastSurvivor] : [],
    ];

    private void Take(Action step)
    {
        Cluster.Trace.Line("operator", step.Method.Name);
        step();
        _story.Serve([.. _members]);
        _story.CheckWrites();
        foreach ((SimMachine machine, string guard) in Cluster.Objections)
        {
            Cluster.Violations.Add("no guard fires", $"{guard} stopped {machine.Name} in {step.Method.Name}");
        }

        foreach (SimMachine machine in _members.Where(HasFoundDifference))
        {
            Cluster.Violations.Add("no guard fires", $"{machine.Name} found a difference in {step.Method.Name}");
        }
    }

    private void Bootstrap()
    {
        int count = _story.Random.Next(1, 4);
        foreach (SimMachine machine in Cluster.Machines.Take(_story.Random.Next(3) == 0 ? count : 0))
        {
            // A package has started a member one level below, which nobody uses.
            string alone = StoryCluster.InitialClusterOf([machine]);
            machine.Options = machine.Options with { DataDirectory = "/data/default", InitialCluster = alone };
            _story.Serve(machine);
            _story.Stop(machine);
        }

        _members.AddRange(_story.Form(count, static options => options with { DataDirectory = "/data" }));
    }

    private void RestartOne() => Restart(Any);

    private void Restart(SimMachine machine)
    {
        _story.Stop(machine);
        _story.Serve([.. _members]);
        _forced = _forced == machine ? null : _forced;
    }

    private void RestartAll() => _story.Stop([.. _members]);

    private void Provision()
    {
        Change(InternalRequestKind.AuthRoleAdd, new AuthRoleAddRequest { Name = RoleName });
        Change(InternalRequestKind.AuthUserAdd, new AuthUserAddRequest { Name = RoleName });
        Change(
            InternalRequestKind.AuthUserGrantRole, new AuthUserGrantRoleRequest { User = RoleName, Role = RoleName });
        foreach (string end in (string[])["", "/b", "/c"])
        {
            var permission = new Permission { Key = Text("/a"), RangeEnd = Text(end) };
            Change(
                InternalRequestKind.AuthRoleGrantPermission,
                new AuthRoleGrantPermissionRequest { Name = RoleName, Perm = permission });
        }
    }

    // Which of the repeated grants etcd has stored twice depends on an unstable sort.
    private void Migrate()
    {
        Provision();
        SimMachine machine = Any;
        _story.Stop(machine);
        using BoltDatabase database = BoltDatabase.Open(machine.Disk, Database, new BoltOptions(), NullLog.Instance);
        byte[]? stored;
        using (ReadTransaction read = database.BeginRead())
        {
            stored = new BoltReader(read).Get(BucketId.AuthRoles, Text(RoleName).Span);
        }

        if (Role.Parser.ParseFrom(stored ?? []) is { KeyPermission: [var first, ..] } role)
        {
            role.KeyPermission.Insert(0, first);
            using WriteTransaction write = database.BeginWrite();
            write.GetOrCreateBucket(BucketNames.Of(BucketId.AuthRoles)).Put(role.Name.Span, role.ToByteArray());
            write.Commit();
        }
    }

    private void Add()
    {
        // From three voters on, only a start without the flag shows that it has been removed.
        if (_forced is not null && _members.Count > 1)
        {
            Restart(_forced);
        }

        bool isLearner = _story.Random.Next(2) == 0;
        SimMachine at = Any, added = _story.Add(at, isLearner);
        _members.Add(added);
        _story.Serve([.. _members]);
        _story.Pass(1);
        if (isLearner)
        {
            Operate(at, new MemberPromoteRequest { ID = added.MemberId!.Value });
        }
    }

    private void Remove()
    {
        SimMachine machine = Any;
        _members.Remove(machine);
        Operate(Any, new MemberRemoveRequest { ID = machine.MemberId!.Value });
        machine.Retire("it was removed");
        _forced = _forced == machine ? null : _forced;
        Cluster.Objections.RemoveAll(each => each.Machine == machine);
    }

    private void Replace()
    {
        Remove();
        _story.Write(Any);
        Add();
    }

    private SimMachine LoseOthers()
    {
        SimMachine survivor = _forced ?? Any;
        _story.Pass(1);
        _members.Where(each => each != survivor).ToList().ForEach(static each => each.Retire("it is lost"));
        _members.RemoveAll(each => each != survivor);
        _story.Stop(survivor);
        return survivor;
    }

    private void Force()
    {
        _forced = LoseOthers();
        _forced.Options = _forced.Options with { ForceNewCluster = true };
        _story.Serve(_forced);
        _forced.Options = _forced.Options with { ForceNewCluster = false };
    }

    private void FailOverTwice()
    {
        Force();
        if (_story.Random.Next(2) == 0)
        {
            Add();
        }
        else
        {
            _story.Add(Any, isLearner: _story.Random.Next(2) == 0).Retire("it never starts");
        }

        Force();
    }

    private void RestoreAll()
    {
        RestartAll();
        byte[] database = Any.Disk.ReadFile(Database);
        string all = StoryCluster.InitialClusterOf(_members);
        _members.ForEach(machine => _story.Restore(machine, database, all));
        _members.ForEach(machine => machine.Options = machine.Options with { InitialCluster = all });
        _forced = null;
    }

    private void RescueLastSurvivor()
    {
        LoseOthers();
        RestoreAll();
    }

    private static bool HasFoundDifference(SimMachine machine) =>
        machine.StartedForRepair || machine.Disk.DirectoryExists("/data/divergent")
        || new Markers(machine.Disk, "/data").Has(Marker.Divergent);

    private static ByteString Text(string text) => ByteString.CopyFromUtf8(text);

    private void Operate(SimMachine at, IMessage request) => StoryCluster.Require(
        _story.Call(at, member => Api.OperateAsync(member, request)), $"{at.Name} refuses {request.Descriptor.Name}");

    private void Change(InternalRequestKind kind, IMessage request)
    {
        StoryCluster.Require(_story.Call(Any, ChangeAsync), $"{kind} fails");

        async Task<EtcdError> ChangeAsync(EtcdMember member) =>
            (await Api.AuthAsync(member, "root", kind, request)).Error is var error
            && error is EtcdError.RoleExists or EtcdError.UserExists ? EtcdError.None : error;
    }
}
