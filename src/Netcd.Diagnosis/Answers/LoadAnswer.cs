using System.Text.Json;
using Netcd.Protocol.Sharing;

namespace Netcd.Diagnosis.Answers;

/// <summary>The load of the whole cluster.</summary>
/// <param name="Rows">The groups in descending order, or null if the server does not show them to this user.</param>
/// <param name="Missing">The members that are not included, each with the reason.</param>
internal sealed record LoadAnswer(IReadOnlyList<ClientCost>? Rows, IReadOnlyList<string> Missing) : IAnswer
{
    /// <summary>Returns whether an operator has throttled or blocked the client of a row.</summary>
    public Func<ClientCost, bool> IsThrottled { get; init; } = static _ => false;

    /// <inheritdoc/>
    public void WriteTo(Utf8JsonWriter json) =>
        json.Put("rows", Rows?.Select(cost => new Row(cost, IsThrottled(cost))).ToArray()).Put("missing", Missing);

    private sealed record Row(ClientCost Cost, bool IsThrottled) : IAnswer
    {
        public void WriteTo(Utf8JsonWriter json) => json
            .Put("user", Cost.User)
            .Put("address", Cost.Address)
            .Put("prefix", Cost.Prefix)
            .Put("requests", Cost.Requests)
            .Put("writtenBytes", Cost.WrittenBytes)
            .Put("readBytes", Cost.ReadBytes)
            .Put("cpuMs", Cost.CpuSeconds * 1000)
            .Put("waitMs", Cost.WaitSeconds * 1000)
            .Put("refused", Cost.Refused)
            .Put("isThrottled", IsThrottled)
            .Put("watches", Cost.Watches);
    }
}
