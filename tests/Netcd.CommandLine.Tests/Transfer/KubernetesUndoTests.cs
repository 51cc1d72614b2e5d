using Google.Protobuf;
using Netcd.Client.Kv;
using Netcd.CommandLine.Tests.Scripting;
using Netcd.Restoring;
using Netcd.Restoring.Kubernetes;
using Netcd.TestSupport;
using static Netcd.CommandLine.Tests.Transfer.FakeObjects;
using static Netcd.CommandLine.Tests.Transfer.TransferServer;

namespace Netcd.CommandLine.Tests.Transfer;

/// <summary>undelete on objects without an API server. The soak's undo stage has one, and its controllers.</summary>
/// <remarks>It has its own server, because a recent compaction makes the start of a mishap uncertain.</remarks>
public sealed class KubernetesUndoTests(TransferServer server) : IClassFixture<TransferServer>
{
    private const string Shop = "namespaces/shop";
    private const string Lease = "leases/kube-system/kube-controller-manager";
    private const string Definition = "apiextensions.k8s.io/customresourcedefinitions/things.example.com";
    private const string Things = "example.com/things/";

    private const string TwoVersions =
        """{"names":{"kind":"Thing","shortNames":["th"]},"versions":[{"name":"v1beta1"},{"name":"v1"}]}""";

    // Each test has a nested root of its own.
    private readonly string _root = $"/registry/{Guid.NewGuid():N}/";

    [LinuxTheory]
    [InlineData("a", false)]
    [InlineData("a Thing v1beta1", true)]
    [InlineData("a,b", true)]
    public async Task Objects_that_the_garbage_collector_would_delete_wait_for_its_restart(string owners, bool waits)
    {
        await PutAsync((Lease, Object("l", """{"holderIdentity":"first"}""")), (Definition, Object("d", TwoVersions)));
        await PutAndDeleteAsync(
            (Shop, Object("ns")), (Things + "shop/a", Object("a")), (Things + "shop/b", Object("b")),
            ("secrets/shop/owned", Object("s").OwnedBy(owners.Split(','))));

        ToolRun run = await UndeleteAsync();

        Assert.Equal((waits, waits), (run.Output.Length == 0, run.Error.Contains("restart kube-controller-manager")));
        if (waits)
        {
            await PutAsync((Lease, Object("l", """{"holderIdentity":"second"}""")));
            await FollowAdviceAsync(run);
        }

        Assert.Contains("shop/owned", await server.ContentAsync(_root));
    }

    [LinuxFact]
    public async Task A_retired_encryption_key_is_refused_until_a_live_object_uses_it()
    {
        await PutAsync((Shop, Object("ns")), ("secrets/shop/a", "k8s:enc:aescbc:v1:old:x"));
        string export = (await server.RunAsync("export", _root)).Output;
        await server.Client.Kv.DeleteAsync(KeyRange.Prefix(_root));
        await PutAsync(("secrets/bank/a", "k8s:enc:aescbc:v1:new:y"), ("namespaces/kube-system", Object("k")));

        foreach (ToolRun run in (ToolRun[])[await UndeleteAsync(), await server.ImportAsync(export)])
        {
            Assert.Equal((true, true), (run.ExitCode != 0, run.Error.Contains("the key aescbc:v1:old")));
        }

        Assert.DoesNotContain("shop", await server.ContentAsync(_root));
        await PutAsync(("secrets/bank/b", "k8s:enc:aescbc:v1:old:z"));
        Assert.Equal(0, (await UndeleteAsync("--dry-run")).ExitCode);
    }

    [LinuxFact]
    public async Task A_namespace_that_was_created_again_names_only_what_differs()
    {
        (string, string)[] earlier =
        [
            (Shop, Object("ns")), ("configmaps/shop/same", Object("c")), ("secrets/shop/login", Object("s", "1")),
            ("persistentvolumeclaims/shop/disk", Object("p", """{"volumeName":"v"}""")),
        ];
        await PutAsync(("persistentvolumes/v", Object("v")));
        await PutAsync(earlier);
        string before = await server.ContentAsync(_root);
        await PutAndDeleteAsync(earlier);
        await PutAsync([.. earlier.Select(it => (it.Item1, it.Item2.With("uid", "\"new\"").Replace(":1", ":2")))]);

        ToolRun run = await UndeleteAsync();

        Assert.Equal(1, run.ExitCode);
        Assert.Matches("^Different: .*/disk: .*\nDifferent: .*/login: .*\nRestored 0 of 4 .* Equal: 2", run.Error);
        await FollowAdviceAsync(run);
        Assert.Equal(before, await server.ContentAsync(_root));
    }

    [LinuxFact]
    public async Task A_dependent_is_not_restored_without_its_owner()
    {
        await PutAndDeleteAsync(("configmaps/shop/a", Object("a")), ("secrets/shop/b", Object("b").OwnedBy("a")));

        ToolRun run = await UndeleteAsync("--k8s-object=secret/b");

        Assert.Equal((1, ""), (run.ExitCode, await server.ContentAsync(_root)));
        await FollowAdviceAsync(run);
        Assert.Contains("secrets/shop/b", await server.ContentAsync(_root));
    }

    [LinuxFact]
    public async Task A_dependent_follows_an_encrypted_owner_that_is_already_back()
    {
        const string Owner = "configmaps/shop/a", Dependent = "things/shop/b";
        await PutAsync((Owner, "k8s:enc:aescbc:v1:key:active"), (Dependent, Object("b").OwnedBy("a ConfigMap")));
        string since = $"--since={await server.RevisionAsync() + 1}", before = await server.ContentAsync(_root);
        await PutAsync((Owner, "k8s:enc:aescbc:v1:key:marked"), (Dependent, Object("b")));
        await DeleteAsync(Owner);

        await FollowAdviceAsync(await UndeleteAsync("--k8s-object=cm/a", since));

        Assert.Equal(before, await server.ContentAsync(_root));
    }

    [LinuxFact]
    public async Task An_orphaned_slice_gets_its_Service_back()
    {
        const string Service = "services/specs/shop/web", Slice = "endpointslices/shop/web-1";
        await PutAsync((Shop, Object("ns")), (Service, Object("web")), (Slice, Object("s").OwnedBy("web Service")));
        string before = await server.ContentAsync(_root);
        await PutAsync((Service, Object("web").Marked()), (Slice, Object("s")));
        await DeleteAsync(Service);

        await FollowAdviceAsync(await UndeleteAsync("--k8s-object=svc/web"));

        Assert.Equal(before, await server.ContentAsync(_root));
    }

    [LinuxFact]
    public async Task A_claim_that_is_still_Terminating_is_rescued_on_request()
    {
        const string Claim = "persistentvolumeclaims/shop/disk";
        await PutAsync((Claim, Object("c")), (Claim, Object("c").Marked()));

        ToolRun run = await UndeleteAsync("--k8s-object=pvc/disk");

        Assert.Equal((1, true), (run.ExitCode, run.Error.Contains("still Terminating")));
        await FollowAdviceAsync(run);
        Assert.Equal($"{Claim}={Object("c")}", await server.ContentAsync(_root));
    }

    [LinuxFact]
    public async Task A_claim_is_left_out_if_its_volume_belongs_to_another()
    {
        await PutAndDeleteAsync(
            (Shop, Object("ns")), ("persistentvolumeclaims/shop/a", Object("c", """{"volumeName":"v"}""")));
        await PutAsync(("persistentvolumes/v", Object("v", """{"claimRef":{"namespace":"bank","name":"b"}}""")));

        ToolRun run = await UndeleteAsync();

        Assert.Equal((1, $"{_root}{Shop}\n"), (run.ExitCode, run.Output));
        Assert.Contains("belongs to the claim bank/b", run.Error);
    }

    [LinuxFact]
    public async Task The_commands_select_a_definition_with_its_objects_and_an_object_by_its_short_name()
    {
        await PutAsync((Definition, Object("d", TwoVersions)), (Things + "a/x", Object("ax")));
        await PutAsync((Things + "b/x", Object("bx")), ("configmaps/a/x", Object("c")));
        string from = $"--from={await server.RevisionAsync()}";
        await PutAsync((Definition, Object("d", TwoVersions).Marked()));
        await DeleteAsync(Things + "a/x", "configmaps/a/x", Things + "b/x", Definition);
        string[] selection = [_root, "--k8s-object=crd/things.example.com"];
        string[] expected = [Definition, Things + "a/x", Things + "b/x"];

        Assert.Equal(expected, KeysIn(await server.RunAsync(["diff", from, .. selection]), "deleted "));
        Assert.Equal(expected, KeysIn(await server.RunAsync(["history", .. selection]), " deleted "));
        Assert.Contains("fits 2 objects", (await server.RunAsync("history", _root, "--k8s-object=th/x")).Error);
        Assert.Equal(
            [Things + "b/x"],
            KeysIn(await server.RunAsync("history", _root, "--k8s-object=th/x", "--k8s-namespace=b"), " created "));
        Assert.Equal(expected, KeysIn(await server.RunAsync(["undelete", .. selection]), ""));
    }

    [LinuxFact]
    public async Task A_namespace_includes_the_objects_of_another_API_server_but_not_of_another_cluster()
    {
        string space = $"n{Guid.NewGuid():N}";
        string[] elsewhere = [$"/openshift.io/routes/{space}/a", $"/twin/routes/{space}/a"];
        await PutAsync(("namespaces/kube-system", Object("k")), ($"namespaces/{space}", Object("ns")));
        await server.Client.Kv.PutAsync("/twin/namespaces/kube-system", Object("t"));
        await Task.WhenAll(elsewhere.Select(key => server.Client.Kv.PutAsync(key, Object(key))));
        await PutAsync(($"namespaces/{space}", Object("ns").Marked()));
        await Task.WhenAll(elsewhere.Select(key => server.Client.Kv.DeleteAsync(key)));
        await DeleteAsync($"namespaces/{space}");

        ToolRun run = await server.RunAsync("undelete", _root, $"--k8s-namespace={space}", "--dry-run");

        Assert.Equal($"{elsewhere[0]}\n{_root}namespaces/{space}\n", run.Output);
    }

    [LinuxFact]
    public async Task The_check_names_the_objects_that_did_not_stay()
    {
        var kv = new BulkKv(server.Client);
        using var keys = new PastKeys(new());
        foreach (string name in (string[])["kept", "deleted", "marked", "edited"])
        {
            var key = ByteString.CopyFromUtf8(_root + name);
            keys.Add(new() { Key = key, Value = ByteString.CopyFromUtf8(Object("a")) });
        }

        var writes = new ObjectWrites(kv, keys);
        List<PlannedWrite> plan = await new RestorePlan(kv, keys, static (_, _) => { }).MakeAsync();
        await writes.AddAsync(plan, KubernetesRoot.Default);
        await PutAsync(
            ("kept", Object("a", """{},"status":1""")), ("marked", Object("a").Marked()), ("edited", Object("a", "2")));

        Assert.Equal(
            ["deleted was deleted again", "marked is being deleted again", "edited was changed again"],
            (await writes.CheckAsync(plan, TimeProvider.System)).Select(loss => loss[_root.Length..]));
    }

    private string[] KeysIn(ToolRun run, string before) =>
    [
        .. run.Output.Split('\n').Where(line => line.Contains(before + _root))
            .Select(line => line.Split(_root)[1]).Order(StringComparer.Ordinal),
    ];

    private Task<ToolRun> UndeleteAsync(params string[] flags) =>
        server.RunAsync(["undelete", _root, "--k8s-namespace=shop", .. flags]);

    private async Task PutAsync(params (string Key, string Value)[] objects)
    {
        foreach ((string key, string value) in objects)
        {
            await server.Client.Kv.PutAsync(_root + key, value);
        }
    }

    private async Task DeleteAsync(params string[] keys)
    {
        foreach (string key in keys)
        {
            await server.Client.Kv.DeleteAsync(_root + key);
        }
    }

    /// <summary>The first object is Terminating until the others are gone, so that times do not matter.</summary>
    private async Task PutAndDeleteAsync(params (string Key, string Value)[] objects)
    {
        await PutAsync([.. objects, (objects[0].Key, objects[0].Value.Marked())]);
        await DeleteAsync([.. objects.Select(static it => it.Key).Reverse()]);
    }
}
