namespace Netcd.Core.Duties.Space.AutoCompaction;

/// <summary>The results of <see cref="SpaceDecision"/>.</summary>
internal enum SpaceAction { Wait, Compact, Defragment, ClearAlarm }
