using System.Text;
using System.Text.Json;
using Netcd.Client.Kv;
using Netcd.CommandLine.Tests.Scripting;
using Netcd.TestSupport;

namespace Netcd.CommandLine.Tests.Transfer;

/// <summary>--k8s-namespace and the YAML of objects. The soak's undo stage has a real API server.</summary>
public sealed class KubernetesNamespaceTests
{
    private const string Own = "/registry/namespaces/shop";
    private const string Marked = ""","deletionTimestamp":"2026-01-01T00:00:00Z" """;

    private static readonly string[] Undelete = ["undelete", "--k8s-namespace=shop"];

    [LinuxFact]
    public async Task A_namespace_has_its_objects_in_every_layout_and_no_others()
    {
        string[] inside = ["example.com/carts/shop/a", "ingress/shop/a", "namespaces/shop", "services/specs/shop/a"];
        string[] outside =
        [
            "clusterroles/shop", "configmaps/other/shop", "configmaps/shop2/a", "example.com/shop/a",
            "example.com/stores/shop", "health", "namespaces/shop2", "services/specs/other/shop",
        ];
        await using BackedUpServer server = await BackedUpServer.StartAsync();
        foreach (string key in inside.Concat(outside))
        {
            await server.PutAsync("/registry/" + key, "v");
            await server.PutAsync("/custom/" + key, "v");
        }

        await server.RecordedAsync();
        string export = (await server.RunAsync("export", "--k8s-namespace=shop")).Output;

        Assert.Equal(
            inside.Select(static key => "/registry/" + key), export.Split('\n')[1..^2].Select(l => l.Split('"')[3]));
        Assert.Equal(
            export.Replace("/registry/", "/custom/"),
            (await server.RunAsync("export", "/custom", "--k8s-namespace=shop")).Output);
        Assert.Equal(
            export,
            (await server.RunAsync(["export", "--k8s-namespace=shop", "--from", .. server.Backup[1..]])).Output);
        string created = string.Concat(inside.Select(static key => $"created /registry/{key}\n+ v\n"));
        Assert.Equal(created, (await server.RunAsync("diff", "--from=1", "--k8s-namespace=shop")).Output);
        Assert.Equal(
            created, (await server.RunAsync(["diff", "--from=1", "--k8s-namespace=shop", .. server.Backup])).Output);
        using var usage = JsonDocument.Parse((await server.RunAsync("du", "--k8s-namespace=shop", "-w=json")).Output);
        Assert.Equal(inside.Length, usage.RootElement.GetProperty("total").GetProperty("keys").GetInt32());
        Assert.Contains("needs a name", (await server.RunAsync("export", "--k8s-namespace=")).Error);

        ToolRun prune = await new ToolRun { Input = Encoding.UTF8.GetBytes(export) }.RunAsync(
            "etcdctl", $"--endpoints={server.Process.ClientUrl}", "import", "-",
            "--prune", "--force", "--prefix=/registry/");
        Assert.Contains("only one namespace", prune.Error);
    }

    [LinuxFact]
    public async Task A_namespace_returns_as_it_was_before_its_deletion_began()
    {
        const string Service = """{"clusterIP":"10.0.0.7","ports":[{"nodePort":30007}]}""";
        await using BackedUpServer server = await BackedUpServer.StartAsync();
        foreach ((string key, string value) in ((string, string)[])
        [
            ("namespaces/shop", Object("ns")),
            ("pods/shop/p", Object("p", ""","ownerReferences":[{"uid":"d"}]""")),
            ("pods/shop/ending", Object("e", Marked)),
            ("things/shop/d", Object("d")),
            ("events/shop/e", Object("v")),
            ("leases/shop/l", Object("l", spec: """{"renewTime":"2020-01-01T00:00:00Z","leaseDurationSeconds":15}""")),
            ("services/specs/shop/web", Object("s", spec: Service)),
        ])
        {
            await server.PutAsync("/registry/" + key, value);
        }

        await server.PutAsync(Own, Object("ns", Marked));
        await server.PutAsync("/registry/things/shop/d", Object("d", Marked));
        Assert.Contains("still Terminating", (await server.RunAsync(Undelete)).Error);
        await server.Client.Kv.DeleteAsync(KeyRange.Prefix("/registry/"));
        await server.PutAsync("/registry/services/specs/other/web", Object("t", spec: Service));
        const string Restored = $"/registry/things/shop/d\n/registry/pods/shop/p\n{Own}\n";
        Assert.Equal(Restored, (await server.RunAsync([.. Undelete, "--dry-run"])).Output);
        await server.CompactAsync();
        Assert.Contains("--backup", (await server.RunAsync(Undelete)).Error);

        ToolRun run = await server.RunAsync([.. Undelete, .. server.Backup]);

        Assert.Equal((1, Restored), (run.ExitCode, run.Output));
        Assert.Matches(
            "address 10.0.0.7 now belongs to /registry/services/specs/other/web.*node port 30007", run.Error);
        Assert.DoesNotContain("deletionTimestamp", (await server.RunAsync("export", "/registry/")).Output);
        await server.Client.Kv.DeleteAsync("/registry/services/specs/other/web");
        Assert.Equal(
            "/registry/services/specs/shop/web\n", (await server.RunAsync([.. Undelete, .. server.Backup])).Output);
        Assert.Contains("already undone", (await server.RunAsync([.. Undelete, .. server.Backup])).Error);
    }

    [LinuxFact]
    public async Task An_encrypted_namespace_that_has_changed_may_be_Terminating()
    {
        await using BackedUpServer server = await BackedUpServer.StartAsync();
        await server.PutAsync(Own, "k8s:enc:active");
        long began = await server.PutAsync(Own, "k8s:enc:marked");
        await server.PutAsync("/registry/secrets/shop/a", "k8s:enc:secret");
        long later = await server.PutAsync(Own, "k8s:enc:marked again");
        await server.Client.Kv.DeleteAsync("/registry/secrets/shop/a");
        Assert.Contains("may still be Terminating", (await server.RunAsync([.. Undelete, $"--since={later}"])).Error);
        await server.Client.Kv.DeleteAsync(Own);

        Assert.Equal(0, (await server.RunAsync([.. Undelete, $"--since={began}"])).ExitCode);
        Assert.Equal("k8s:enc:active\n", (await server.RunAsync("get", Own, "--print-value-only")).Output);
    }

    [LinuxFact]
    public async Task Objects_are_shown_as_YAML_and_Secrets_are_masked()
    {
        // A Secret in protobuf whose data is p=hunter2, and one in JSON.
        const string Proto = "k8s\0\n\f\n\u0002v1\u0012\u0006Secret\u0012\u000e\u0012\f\n\u0001p\u0012\u0007hunter2";
        const string Json = """{"apiVersion":"v1","kind":"Secret","metadata":{},"data":{"p":"aHVudGVyMg=="}}""";
        await using BackedUpServer server = await BackedUpServer.StartAsync();
        await server.PutAsync("proto", Proto);
        await server.PutAsync("json", Json);
        foreach (string command in (string[])
            ["get --decode --from-key j", "history proto", "history json", "diff --from=1"])
        {
            string masked = (await server.RunAsync(command.Split(' '))).Output;
            Assert.Equal((true, false), (masked.Contains("kind: Secret"), masked.Contains("aHVudGVyMg")));
            Assert.Contains("aHVudGVyMg", (await server.RunAsync([.. command.Split(' '), "--reveal"])).Output);
        }

        await server.PutAsync("proto", Proto.Replace("hunter2", "hunter3"));
        Assert.Equal(
            "changed proto\n  (hidden data differs; see --reveal)\n",
            (await server.RunAsync("diff", "--from=3")).Output);

        long before = await server.PutAsync("cart", Object("c", spec: """{"items":[{"a":1,"b":[]},"x"],"size":1}"""));
        await server.PutAsync("cart", Object("c", spec: """{"items":[{"a":2,"b":[]},"x"],"size":3}"""));
        Assert.Equal(
            """
            changed cart
              …
                uid: c
              spec:
                items:
            -   - a: 1
            +   - a: 2
                  b: []
                - x
            -   size: 1
            +   size: 3

            """,
            (await server.RunAsync("diff", $"--from={before}")).Output);
    }

    private static string Object(string uid, string metadata = "", string spec = "{}") =>
        $$"""{"apiVersion":"v1","kind":"Thing","metadata":{"uid":"{{uid}}"{{metadata}}},"spec":{{spec}}}""";
}
