namespace Netcd.Core.State.Backend;

/// <summary>
/// Receives one stored change of a history scan. <paramref name="keyValue"/> is valid only during the call.
/// </summary>
/// <param name="revision">The revision of the change.</param>
/// <param name="isTombstone">
/// Whether the change is a deletion. If so, <paramref name="keyValue"/> contains only field 1 (the key).
/// </param>
/// <param name="keyValue">The encoded <c>mvccpb.KeyValue</c> as stored.</param>
/// <returns>False to end the scan.</returns>
internal delegate bool HistoryVisitor(Revision revision, bool isTombstone, ReadOnlySpan<byte> keyValue);
