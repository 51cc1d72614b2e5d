using Google.Protobuf;
using Netcd.Protocol.Mvcc;
using Netcd.Restoring;
using Netcd.Restoring.Kubernetes;
using static Netcd.CommandLine.Tests.Transfer.FakeObjects;

namespace Netcd.CommandLine.Tests.Transfer;

/// <summary>The rules for moments, consequences and order, on histories with chosen times.</summary>
public sealed class KubernetesRuleTests : IDisposable
{
    private const string Shop = "namespaces/shop";
    private const string Record = "secrets/releases/sh.helm.release.v1.app.v1";
    private const string OfRelease =
        """{"meta.helm.sh/release-name":"app","meta.helm.sh/release-namespace":"releases"}""";

    private static readonly KubernetesRoot Root = KubernetesRoot.Default;

    private readonly KeyTimelines _timelines = new();
    private DateTimeOffset _now = DateTimeOffset.UnixEpoch;
    private long _revision = 1;

    private ObjectHistory History => new(_timelines, Root);

    [Theory]
    [InlineData(1, 4, "joined")]
    [InlineData(1, 7, "separate")]
    [InlineData(3, 7, "ambiguous")]
    [InlineData(3, 700, "separate")]
    public void Earlier_deletions_belong_to_a_namespace_by_their_time_and_number(int count, int pause, string expected)
    {
        Write(Shop, Object("ns"));
        string[] keys = [.. Enumerable.Range(0, count).Select(static i => $"configmaps/shop/{i}")];
        Array.ForEach([.. keys, "configmaps/shop/last"], key => Write(key, Object(key)));
        long first = keys.Select(key => Write(key, null)).ToArray()[0];
        long mark = Write(Shop, Object("ns").Marked(), after: pause);
        Write("configmaps/shop/last", null, after: 20);
        Write(Shop, null, after: 20);

        List<Mishap> found = Find(Shop);

        Assert.Equal(expected == "joined" ? first : mark, found[0].Start);
        Assert.Equal(expected == "ambiguous", Mishaps.RivalsIn(found).Any());
    }

    [Theory]
    [InlineData("original", false)]
    [InlineData("copy", true)]
    public void A_second_deletion_is_ambiguous_unless_the_first_was_undone(string uid, bool isAmbiguous)
    {
        Write(Shop, Object("original"));
        Write(Shop, null, after: 60);
        Write(Shop, Object(uid), after: 60);
        Write(Shop, null, after: 3600);

        Assert.Equal(isAmbiguous, Mishaps.RivalsIn(Find(Shop)).Any());
    }

    [Fact]
    public void A_slow_uninstall_begins_with_the_mark_on_its_record()
    {
        Write(Record, Object("r"));
        Write("configmaps/shop/a", Object("a"));
        long mark = Write(Record, Object("r").With("labels", """{"status":"uninstalling"}"""), after: 60);
        Write("configmaps/shop/a", null, after: 60);
        Write(Record, null, after: 60);

        Assert.Equal(mark, Assert.Single(Find(Shop)).Start);
    }

    [Fact]
    public void The_record_of_an_uninstalled_release_takes_no_later_deletion()
    {
        Write(Shop, Object("ns"));
        Write(Record, Object("r"));
        Write(Record, Object("r").With("labels", """{"status":"uninstalled"}"""), after: 60);
        long mark = Write(Shop, Object("ns").Marked(), after: 3600);
        Write(Record, null, after: 6);
        Write(Shop, null, after: 6);

        Assert.Equal(mark, Find(Shop)[0].Start);
    }

    [Fact]
    public void The_last_change_of_a_deleted_encrypted_object_is_a_candidate()
    {
        Write("secrets/shop/a", "k8s:enc:active");
        long change = Write("secrets/shop/a", "k8s:enc:marked", after: 60);
        Write("secrets/shop/a", null, after: 60);

        Assert.Equal(change, Assert.Single(Mishaps.RivalsIn(Find("secrets/shop/a"))).Start);
    }

    [Fact]
    public void A_status_is_no_edit_and_neither_is_an_undo()
    {
        Write("things/shop/a", Object("a", "1"));
        long edit = Write("things/shop/a", Object("a", "2"), after: 60);
        Write("things/shop/a", Object("a", """2,"status":{"ready":false}"""), after: 60);
        Assert.Equal((edit, true), Find("things/shop/a") is [var open] ? (open.Start, open.IsOpen) : default);

        Write("things/shop/a", Object("a", "1"), after: 60);
        Assert.False(Assert.Single(Find("things/shop/a")).IsOpen);
    }

    [Theory]
    [InlineData("things/shop/owner", "pods/shop/grandchild secrets/shop/hidden things/shop/child")]
    [InlineData(BuiltInResource.Definitions + "/carts.example.com", "example.com/carts/a/x example.com/carts/b/x")]
    [InlineData("serviceaccounts/ci/robot", "secrets/ci/token")]
    [InlineData("persistentvolumeclaims/db/disk", "persistentvolumes/disk")]
    [InlineData("services/specs/web/front", "services/endpoints/web/front")]
    [InlineData("configmaps/app/chart", "clusterroles/chart " + Record)]
    public void A_selection_includes_what_was_deleted_because_of_it(string selected, string expected)
    {
        (string Key, string Value)[] all =
        [
            ("things/shop/owner", Object("owner")), ("things/shop/child", Object("child").OwnedBy("owner")),
            ("pods/shop/grandchild", Object("g").OwnedBy("child")), ("things/shop/unrelated", Object("u")),
            ("secrets/shop/hidden", "k8s:enc:1"), ("secrets/bank/hidden", "k8s:enc:2"),
            (BuiltInResource.Definitions + "/carts.example.com", Object("crd")), ("example.com/boxes/a/x", Object("b")),
            ("example.com/carts/a/x", Object("ax")), ("example.com/carts/b/x", Object("bx")),
            ("serviceaccounts/ci/robot", Object("sa")),
            ("secrets/ci/token", Object("t").With("annotations", """{"kubernetes.io/service-account.name":"robot"}""")),
            ("persistentvolumeclaims/db/disk", Object("c", """{"volumeName":"disk"}""")),
            ("persistentvolumes/disk", Object("v")), ("persistentvolumes/other", Object("o")),
            ("services/specs/web/front", Object("s")), ("services/endpoints/web/front", Object("e")),
            ("configmaps/app/chart", Object("m").With("annotations", OfRelease)), (Record, Object("r")),
            ("clusterroles/chart", Object("role").With("annotations", OfRelease)),
            ("secrets/shop/much-later", "k8s:enc:3"),
        ];
        long moment = all.Max(it => Write(it.Key, it.Value));
        Array.ForEach(all, it => Write(it.Key, null, after: it == all[^1] ? 60 : 0));

        HashSet<ByteString> keys = new Consequences(History, moment) { IncludesReleases = true }.Of([KeyOf(selected)]);

        Assert.Equal(expected, NamesOf(keys.Where(key => key != KeyOf(selected))));
    }

    [Fact]
    public void Objects_follow_their_owners_accounts_and_definitions_and_the_namespace_comes_last()
    {
        (string Key, string Value)[] stages =
        [
            (BuiltInResource.Definitions + "/carts.example.com", Object("crd")),
            ("example.com/carts/shop/cart", Object("cart")),
            ("serviceaccounts/shop/robot", Object("sa").OwnedBy("cart")),
            ("secrets/shop/t", Object("t").With("annotations", """{"kubernetes.io/service-account.name":"robot"}""")),
            ("configmaps/shop/hidden", "k8s:enc:1"),
            ("things/shop/child", Object("c").OwnedBy("hidden ConfigMap")),
            ("secrets/shop/hidden", "k8s:enc:2"),
            (Shop, Object("ns")),
        ];
        var writes = stages.Index().Reverse().ToDictionary(
            static it => new PlannedWrite(it.Index, 0, 0),
            static it => new StoredObject(Root, KeyOf(it.Item.Key), ByteString.CopyFromUtf8(it.Item.Value)));

        Assert.Equal(
            Enumerable.Range(0, stages.Length), WriteOrder.Stages(writes).Select(static it => Assert.Single(it).Index));
    }

    [Theory]
    [InlineData("Deployment/web", "deployments")]
    [InlineData("deploy.apps/web", "deployments")]
    [InlineData("deployments.v1.apps/web", "deployments")]
    [InlineData("ing.networking/web", "ingress")]
    [InlineData("svc/web", "services/specs")]
    [InlineData("service.serving.knative.dev/web", null)]
    [InlineData("cart/web", null)]
    public void Kinds_are_spelled_as_in_kubectl(string text, string? directory) =>
        Assert.Equal(directory, ObjectName.Parse(text)!.BuiltIn?.Directory);

    [Theory]
    [InlineData("", "/registry/")]
    [InlineData("/registry/pods/", "/registry/")]
    [InlineData("/registry/example.com/carts", "/registry/")]
    [InlineData("/registry/tenant-a", "/registry/tenant-a/")]
    [InlineData("/kubernetes.io", "/kubernetes.io/")]
    public void A_prefix_names_a_root_or_a_resource(string prefix, string root) =>
        Assert.Equal(root, KubernetesRoot.Of(ByteString.CopyFromUtf8(prefix)).Prefix.ToStringUtf8());

    public void Dispose() => _timelines.Dispose();

    private static ByteString KeyOf(string path) => Root.Below(path);

    private static string NamesOf(IEnumerable<ByteString> keys) => string.Join(
        ' ', keys.Select(static key => key.ToStringUtf8()[Root.Prefix.Length..]).Order(StringComparer.Ordinal));

    private List<Mishap> Find(string subject) =>
        new Mishaps(History, KeyOf(subject)).Find([.. _timelines.Keys], withEdits: true);

    /// <summary>Writes or deletes a key some seconds after the last change, and returns the revision.</summary>
    private long Write(string path, string? value, int after = 0)
    {
        var pair = new KeyValue
        {
            Key = KeyOf(path),
            Value = ByteString.CopyFromUtf8(value ?? ""),
            ModRevision = ++_revision,
            Version = value is null ? 0 : (_timelines.At(KeyOf(path))?.Version ?? 0) + 1,
        };
        _timelines.Add(pair, _now += TimeSpan.FromSeconds(after));
        return _revision;
    }
}
