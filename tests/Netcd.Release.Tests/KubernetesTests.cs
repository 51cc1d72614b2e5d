using System.Text.RegularExpressions;
using k8s;
using k8s.Models;

namespace Netcd.Release.Tests;

/// <summary>The manifests in packaging/kubernetes.</summary>
public sealed partial class KubernetesTests
{
    private const string Version = ReleaseFiles.Version;

    [Theory]
    [InlineData("static-pod.yaml", "Pod")]
    [InlineData(
        "cluster.yaml",
        "Namespace NetworkPolicy PodDisruptionBudget ServiceAccount ConfigMap Role RoleBinding Service Service "
        + "StatefulSet")]
    public void Every_field_is_one_that_kubernetes_has(string file, string kinds) =>
        Assert.Equal(kinds, string.Join(' ', Read(file).Select(static o => o.Kind)));

    [Fact]
    public void The_server_knows_every_flag()
    {
        V1Container[] containers =
        [
            Read("static-pod.yaml").OfType<V1Pod>().Single().Spec.Containers.Single(),
            Read("cluster.yaml").OfType<V1StatefulSet>().Single().Spec.Template.Spec.Containers.Single(),
        ];
        string help = ReleaseFiles.Run(NetcdServer.Path, "--help");
        foreach (V1Container container in containers)
        {
            Assert.StartsWith($"netcd:{Version}", container.Image, StringComparison.Ordinal);
            Assert.Equal("etcd", container.Command[0]);
            Assert.All(container.Command.Skip(1), flag => Assert.Contains($"\n  {FlagName().Match(flag).Value} ", help, StringComparison.Ordinal));
        }
    }

    private static IEnumerable<IKubernetesObject> Read(string file) =>
        KubernetesYaml.LoadAllFromString(File.ReadAllText(Path.Join(RepositoryPaths.Root, "packaging/kubernetes", file)), strict: true).Cast<IKubernetesObject>();

    [GeneratedRegex("^--[a-z-]+")]
    private static partial Regex FlagName();
}
