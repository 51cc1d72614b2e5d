namespace Netcd.Bench.Interfaces;

/// <summary>The resources that the measured processes used for some work.</summary>
internal readonly record struct Cost(TimeSpan Cpu, TimeSpan Elapsed, double PeakMegabytes);
