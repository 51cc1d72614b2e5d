namespace Netcd.Storage.Bolt;

/// <summary>The header of a page, for inspection.</summary>
/// <param name="Id">Page id.</param>
/// <param name="Kind">The page type. A freed page keeps its old header.</param>
/// <param name="Count">Number of elements.</param>
/// <param name="Overflow">The number of overflow pages that follow it.</param>
internal readonly record struct BoltPage(ulong Id, BoltPageKind Kind, int Count, uint Overflow);
