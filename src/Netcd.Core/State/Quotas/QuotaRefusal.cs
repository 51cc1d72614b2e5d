namespace Netcd.Core.State.Quotas;

/// <summary>The response of a write that a quota has refused. Its message replaces that of the error.</summary>
internal sealed record QuotaRefusal(string Message);
