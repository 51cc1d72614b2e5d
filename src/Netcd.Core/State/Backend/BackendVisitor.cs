namespace Netcd.Core.State.Backend;

/// <summary>Receives one key-value pair of a bucket scan. The spans are valid only during the call.</summary>
/// <returns>False to end the scan.</returns>
internal delegate bool BackendVisitor(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value);
