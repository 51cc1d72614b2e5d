namespace Netcd.Core.State.Backend;

/// <summary>The amount of data that commits have added to the <c>key</c> bucket.</summary>
/// <param name="Records">Number of records.</param>
/// <param name="Bytes">Size of their values.</param>
internal readonly record struct CommitVolume(long Records, long Bytes);
