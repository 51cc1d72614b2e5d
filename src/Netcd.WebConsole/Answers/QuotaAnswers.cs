using System.Text.Json;
using Netcd.Diagnosis.Answers;
using Netcd.Protocol.Sharing;

namespace Netcd.WebConsole.Answers;

/// <summary>One limit of a quota rule, and how much of it is used.</summary>
internal sealed record QuotaAnswer(QuotaUse Use) : IAnswer
{
    /// <inheritdoc/>
    public void WriteTo(Utf8JsonWriter json) => json
        .Put("kind", Use.Kind)
        .Put("name", Use.Name)
        .Put("resource", Use.Resource)
        .Put("limit", Use.Limit)
        .Put("used", Use.Used < 0 ? null : (long?)Use.Used);
}

/// <summary>The number of leases of one user, or of those whose user is unknown.</summary>
internal sealed record LeaseCountAnswer(LeaseCount Count) : IAnswer
{
    /// <inheritdoc/>
    public void WriteTo(Utf8JsonWriter json) => json.Put("user", Count.User).Put("leases", Count.Leases);
}
