using System.Text.Json;

namespace Netcd.Diagnosis.Answers;

/// <summary>The recent events of a cluster.</summary>
/// <param name="Since">How far the list reaches back, in Unix milliseconds.</param>
/// <param name="Events">The newest comes first.</param>
internal sealed record EventList(long Since, IReadOnlyList<EventAnswer> Events);

/// <summary>A change in the cluster.</summary>
/// <param name="At">When a member first observed it, in Unix milliseconds.</param>
/// <param name="Kind">One of the kinds of <see cref="Protocol.Sharing.ClusterEvent"/>.</param>
/// <param name="Text">The event in words.</param>
internal sealed record EventAnswer(long At, string Kind, string Text) : IAnswer
{
    /// <inheritdoc/>
    public void WriteTo(Utf8JsonWriter json) => json.Put("at", At).Put("kind", Kind).Put("text", Text);
}
