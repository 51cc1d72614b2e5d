using System.Text;
using Google.Protobuf;
using Netcd.WebConsole.Values;

namespace Netcd.WebConsole.Tests;

public sealed class KubernetesTests
{
    private static readonly byte[] Metadata = Message(
        (1, "web"u8.ToArray()),
        (3, "default"u8.ToArray()),
        (8, Number(1, 1_700_000_000)),
        (11, Pair("app", "web")),
        (11, Pair("port", "8080")));

    [Fact]
    public void A_configuration_map_reads_as_people_wrote_it()
    {
        byte[] map = Message((1, Metadata), (2, Pair("app.conf", "a=1\nb=2\n")), (2, Pair("on", "true")));
        Assert.Equal(
            """
            apiVersion: v1
            kind: ConfigMap
            metadata:
              name: web
              namespace: default
              creationTimestamp: "2023-11-14T22:13:20Z"
              labels:
                app: web
                port: "8080"
            data:
              app.conf: |
                a=1
                b=2
              "on": "true"

            """,
            KubernetesValue.Decode(Stored("v1", "ConfigMap", map))?.Text);
    }

    [Fact]
    public void A_Pod_has_field_names_and_unknown_fields_keep_their_numbers()
    {
        Assert.Equal(
            """
            apiVersion: v1
            kind: Pod
            metadata:
              name: web
            spec:
              containers:
              - name: main
                image: "nginx:1"
                resources:
                  limits:
                    memory: "64Mi"
                readinessProbe:
                  httpGet:
                    port: 8080
              nodeName: node-a
              "99": new

            """,
            KubernetesValue.Decode(Pod())?.Text);
    }

    [Fact]
    public void An_autoscaler_has_field_names()
    {
        byte[] spec = [.. Message((1, Message((1, [.. "Deployment"u8])))), .. Number(2, 0), .. Number(3, 5)];

        Assert.EndsWith(
            "spec:\n  scaleTargetRef:\n    kind: Deployment\n  minReplicas: 0\n  maxReplicas: 5\n",
            KubernetesValue.Decode(Stored("autoscaling/v2", "HorizontalPodAutoscaler", Message((2, spec))))?.Text);
    }

    [Fact]
    public void An_empty_string_is_kept_where_it_differs_from_an_unset_one()
    {
        byte[] claim = Message((2, Message((3, []), (5, []))));

        Assert.EndsWith(
            "spec:\n  storageClassName: \"\"\n",
            KubernetesValue.Decode(Stored("v1", "PersistentVolumeClaim", claim))?.Text);
    }

    [Fact]
    public void A_time_in_microseconds_always_has_six_digits()
    {
        byte[] lease = Message((2, Message((4, Number(1, 1_700_000_000)))));

        Assert.EndsWith(
            "renewTime: \"2023-11-14T22:13:20.000000Z\"\n",
            KubernetesValue.Decode(Stored("coordination.k8s.io/v1", "Lease", lease))?.Text);
    }

    [Fact]
    public void Managed_fields_are_a_map_and_are_left_out_of_a_diff()
    {
        byte[] entry = Message((7, Message((1, [.. """{"f:data":{".":{}}}"""u8]))));
        byte[] stored = Stored("v1", "ConfigMap", Message((1, Message((17, entry)))));

        Assert.EndsWith("- fieldsV1: {\"f:data\": {\".\": {}}}\n", KubernetesValue.Decode(stored)?.Text);
        Assert.EndsWith("metadata: {}\n", KubernetesValue.Decode(stored, isForDiff: true)?.Text);
    }

    [Fact]
    public void The_data_of_a_Secret_is_masked_until_it_is_requested()
    {
        string masked = KubernetesValue.Decode(Secret())!.Text;

        Assert.Contains("password: \"(hidden, 7 bytes)\"", masked, StringComparison.Ordinal);
        Assert.DoesNotContain("aHVudGVyMg", masked, StringComparison.Ordinal);
        Assert.Contains("password: \"aHVudGVyMg==\"", KubernetesValue.Decode(Secret(), reveals: true)!.Text);
    }

    [Fact]
    public void Other_and_broken_values_are_left_as_they_are()
    {
        byte[] whole = Stored("v1", "ConfigMap", Message((1, Metadata)));
        Assert.Null(KubernetesValue.Decode("k8s"u8));
        Assert.Null(KubernetesValue.Decode("{\"kind\":\"x\"}"u8));
        for (int length = 0; length < whole.Length; length++)
        {
            // Whatever comes out, it must not throw.
            KubernetesValue.Decode(whole.AsSpan(0, length));
        }
    }

    internal static byte[] Pod()
    {
        byte[] limits = Message((1, Message((1, [.. "memory"u8]), (2, Message((1, [.. "64Mi"u8]))))));
        byte[] probe = Message((1, Message((2, Message((2, Number(2, 8080)))))));
        byte[] container = Message((1, [.. "main"u8]), (2, [.. "nginx:1"u8]), (5, []), (8, limits), (11, probe));
        byte[] spec = Message((2, container), (10, [.. "node-a"u8]), (99, [.. "new"u8]));
        return Stored("v1", "Pod", Message((1, Message((1, [.. "web"u8]))), (2, spec)));
    }

    internal static byte[] Secret()
    {
        byte[] applied = Pair("kubectl.kubernetes.io/last-applied-configuration", "aHVudGVyMg==");
        byte[] metadata = Message((1, [.. "db"u8]), (12, applied));
        return Stored("v1", "Secret", Message((1, metadata), (2, Pair("password", "hunter2")), (3, [.. "Opaque"u8])));
    }

    private static byte[] Stored(string apiVersion, string kind, byte[] content) =>
        [.. "k8s\0"u8, .. Message((1, Message((1, Encoding.UTF8.GetBytes(apiVersion)), (2, Encoding.UTF8.GetBytes(kind)))), (2, content), (3, []), (4, []))];

    private static byte[] Pair(string key, string value) => Message((1, Encoding.UTF8.GetBytes(key)), (2, Encoding.UTF8.GetBytes(value)));

    private static byte[] Number(int field, long number)
    {
        using var stream = new MemoryStream();
        using (var output = new CodedOutputStream(stream))
        {
            output.WriteTag(field, WireFormat.WireType.Varint);
            output.WriteInt64(number);
        }

        return stream.ToArray();
    }

    private static byte[] Message(params (int Field, byte[] Value)[] fields)
    {
        using var stream = new MemoryStream();
        using (var output = new CodedOutputStream(stream))
        {
            foreach ((int field, byte[] value) in fields)
            {
                output.WriteTag(field, WireFormat.WireType.LengthDelimited);
                output.WriteBytes(ByteString.CopyFrom(value));
            }
        }

        return stream.ToArray();
    }
}
