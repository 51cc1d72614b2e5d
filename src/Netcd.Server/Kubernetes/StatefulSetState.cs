using System.Text.Json;

namespace Netcd.Server.Kubernetes;

/// <summary>The fields of a StatefulSet that the leader acts on.</summary>
/// <param name="Replicas">The requested number of pods.</param>
/// <param name="PendingRevision">The template revision that some pod still lacks, or null.</param>
/// <param name="FirstOrdinal">The number in the name of the first pod.</param>
internal sealed record StatefulSetState(int Replicas, string? PendingRevision, int FirstOrdinal = 0)
{
    /// <summary>Returns whether the StatefulSet should have a pod with this ordinal.</summary>
    public bool Includes(int ordinal) => ordinal >= FirstOrdinal && ordinal - FirstOrdinal < Replicas;

    /// <summary>Reads the API server's JSON.</summary>
    public static StatefulSetState Read(JsonElement set)
    {
        // With any other strategy, the StatefulSet controller replaces the pods.
        bool isPending = set.Text("spec", "updateStrategy", "type") == "OnDelete"
            && set.Text("status", "observedGeneration") == set.Text("metadata", "generation")
            && set.Text("status", "updatedReplicas") != set.Text("spec", "replicas");
        return new(
            int.TryParse(set.Text("spec", "replicas"), out int replicas) ? replicas : 0,
            isPending ? set.Text("status", "updateRevision") : null,
            int.TryParse(set.Text("spec", "ordinals", "start"), out int first) ? first : 0);
    }
}
