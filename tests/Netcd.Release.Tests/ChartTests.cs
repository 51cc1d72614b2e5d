using k8s;
using k8s.Models;

namespace Netcd.Release.Tests;

/// <summary>Quick checks of the Helm chart. <c>scripts/soak.sh chart</c> runs it against an API server.</summary>
public sealed class ChartTests
{
    private const string OnlyApp = "networkPolicy.clients[0].podSelector.matchLabels.role=app";

    private static readonly string Chart = Path.Join(RepositoryPaths.Root, "packaging/helm/netcd");
    private static readonly string Helm = Environment.GetEnvironmentVariable("HELM") ?? "helm";

    [ExtendedFact]
    public void Chart_passes_lint_with_every_template_enabled() =>
        Assert.Contains("0 chart(s) failed", ReleaseFiles.Run(
            Helm, "lint", "--strict", Chart, "--set", "monitoring.enabled=true,replicas=0,restore.from=s3://b/p"));

    [ExtendedFact]
    public void Plain_manifest_is_rendered_from_the_chart() => Assert.Equal(
        ReleaseFiles.Run(Path.Join(RepositoryPaths.Root, "packaging/helm/manifest.sh")),
        File.ReadAllText(Path.Join(RepositoryPaths.Root, "packaging/kubernetes/cluster.yaml")));

    [ExtendedTheory]
    [InlineData("replicas=2", "replicas")]
    [InlineData("backups.to=s3://b/p", "backups")]
    [InlineData("restore.from=s3://b/p", "needs replicas=0")]
    [InlineData("env[0].name=ETCD_ROOT_PASSWORD", "auth.existingSecret")]
    [InlineData("env[0].name=ETCD_DATA_DIR", "extraArgs")]
    [InlineData("extraArgs={--auto-compaction-mode=revision}", "number of revisions")]
    [InlineData("storage.size=8Gi,quotaBytes=8Gi", "Lower quotaBytes")]
    [InlineData("backup.to=/backups", "no usable volume")]
    [InlineData("podLabels.app=shop", "podLabels")]
    [InlineData("service.annotations.netcd/instance=x", "service.annotations")]
    [InlineData("quotaRules={prefix /a/ keys=10.000}", "is not a rule")]
    [InlineData("quotaRules={user bob keys=1}", "is not a rule")]
    [InlineData("leaderPriorities={1},extraArgs={--leader-priority=2}", "Remove one")]
    [InlineData("tls.clients=server", "auth.allowNone=true")]
    [InlineData("tls.clients=none,networkPolicy.enabled=false," + OnlyApp, "auth.allowNone=true")]
    public void Wrong_value_is_refused(string value, string error)
    {
        CommandResult result = ProcessRunner.Run(Helm, ["template", Chart, "--set", value], TimeSpan.FromMinutes(2));

        Assert.NotEqual(0, result.ExitCode);
        Assert.Contains(error, result.StderrText);
    }

    [ExtendedTheory]
    [InlineData("storage.size=2Gi", "--quota-backend-bytes=1073741824\n")]
    [InlineData("quotaBytes=1.5Gi", "--quota-backend-bytes=1610612736\n")]
    [InlineData("nameOverride=store", "--statefulset=shop-store\n")]
    [InlineData("fullnameOverride=store", "--statefulset=store\n")]
    [InlineData("global.imageRegistry=b.example,image.repository=a.example/x/netcd", "image: b.example/x/netcd:")]
    [InlineData("global.imagePullSecrets={login}", "- name: login\n")]
    [InlineData("global.storageClass=fast", "storageClassName: \"fast\"")]
    [InlineData("monitoring.enabled=true,replicas=5", "or vector(0)) < 5\n")]
    [InlineData("quotaRules={prefix /a/ bytes=1.5MiB,user b leases=9}", "bytes=1.5MiB\\nuser b leases=9\\n")]
    [InlineData("quotaRules={prefix /a/ write-rate=1MB/s}", "--quota-file=/quotas/rules\n")]
    [InlineData("tls.clients=none,auth.allowNone=true", "--listen-client-urls=http:")]
    [InlineData("tls.clients=none," + OnlyApp, "--listen-client-urls=http:")]
    public void Value_reaches_the_manifest(string values, string expected) =>
        Assert.Contains(expected, ReleaseFiles.Run(Helm, "template", "shop", Chart, "--set", values));

    [ExtendedFact]
    public void Parent_chart_of_the_guide_renders_under_its_alias()
    {
        const string Script = """
            set -e
            parent=$(mktemp -d) && trap 'rm -r "$parent"' EXIT
            mkdir "$parent/charts" && cp -rL "$1" "$parent/charts"
            for file in Chart.yaml values.yaml; do sed -n "/^# $file/,/^\`/p" "$2" | sed '$d' >"$parent/$file"; done
            "$0" template shop "$parent"
            """;

        string manifest = ReleaseFiles.Run(
            "bash", "-c", Script, Helm, Chart, Path.Join(RepositoryPaths.Root, "docs/guides/kubernetes.md"));

        Assert.Contains("name: shop-etcd-client\n", manifest);
        Assert.Contains("- name: NETCD_ROOT_PASSWORD\n", manifest);
        Assert.DoesNotMatch("(name|app): \"?shop\"?\n", manifest);
    }

    [ExtendedFact]
    public void Monitoring_labels_replace_those_of_the_chart()
    {
        string manifest = ReleaseFiles.Run(
            Helm, "template", "shop", Chart, "-s", "templates/monitoring.yaml",
            "--set", "monitoring.enabled=true,monitoring.labels.app=prometheus");

        Assert.Equal(
            ["    app: prometheus", "    app: prometheus"],
            manifest.Split('\n').Where(static line => line.StartsWith("    app: ", StringComparison.Ordinal)));
    }

    [ExtendedFact]
    public void Each_pod_gets_its_leader_priority()
    {
        string manifest = ReleaseFiles.Run(
            Helm, "template", Chart, "-s", "templates/statefulset.yaml", "--set", "leaderPriorities={0,10}");
        IList<string> command =
            KubernetesYaml.Deserialize<V1StatefulSet>(manifest).Spec.Template.Spec.Containers[0].Command;

        Assert.Equal("etcd", command[3]);
        Assert.Equal(
            ["a b --leader-priority=0", "a b --leader-priority=10", "a b --leader-priority=0"],
            Enumerable.Range(0, 3).Select(pod =>
                ReleaseFiles.Run("env", [$"MEMBER=etcd-1-{pod}", .. command.Take(3), "echo", "a b"]).Trim()));
    }

    [ExtendedFact]
    public void OpenShift_assigns_the_user_and_group() => Assert.DoesNotContain(
        "1001", ReleaseFiles.Run(Helm, "template", Chart, "--api-versions", "security.openshift.io/v1"));

    [ExtendedFact]
    public void Scaling_from_three_to_five_restarts_no_pod() => Assert.Equal(PodTemplate(3), PodTemplate(5));

    private static string PodTemplate(int replicas)
    {
        string yaml = ReleaseFiles.Run(
            Helm, "template", Chart, "--show-only", "templates/statefulset.yaml", "--set", $"replicas={replicas}");
        return KubernetesYaml.Serialize(KubernetesYaml.Deserialize<V1StatefulSet>(yaml, strict: true).Spec.Template);
    }
}
