using Netcd.Core.Membership;

namespace Netcd.CommandLine.Output;

/// <summary>Details of an output format.</summary>
/// <param name="Hex">Bytes in hexadecimal.</param>
/// <param name="ValuesOnly">Pairs without their keys.</param>
/// <param name="Release">Whose output to have where releases differ.</param>
internal readonly record struct PrintStyle(bool Hex, bool ValuesOnly, EtcdRelease Release);
