using Netcd.Protocol.Sharing;

namespace Netcd.Diagnosis.Sources;

/// <summary>Reads the status and the metrics of a netcd member by its ID instead of its address. Thread-safe.</summary>
internal interface IMemberInspector
{
    /// <summary>The gRPC method with which a client does that.</summary>
    const string Method = "/netcd.Sharing/Inspect";

    /// <summary>
    /// Whether the request goes straight to the member. Otherwise it passes through another member, and says nothing
    /// about the way from here to the inspected one.
    /// </summary>
    bool IsDirect { get; }

    /// <summary>Returns the member's report, or one that says why there is none.</summary>
    Task<MemberReport> InspectAsync(InspectRequest request, CancellationToken cancellation);

    /// <summary>Returns whether a linearizable read succeeds, which proves that a quorum is running.</summary>
    Task<bool> CanReadAsync(CancellationToken cancellation);
}
