using System.ComponentModel;
using Netcd.Protocol.Errors;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Maintenance.AutoCompaction;

/// <summary>While the data is larger than a limit, drops the older half of the history every ten seconds. The last ten seconds always stay, for watches and paged reads.</summary>
/// <param name="limit">Bytes in use from which on it compacts.</param>
/// <param name="clock">Source of the timer.</param>
/// <param name="measure">Asks for bytes in use, the last compaction and the newest revision.</param>
/// <param name="compact">Compacts to a revision through the log, and ends when the space is free.</param>
/// <param name="log">Where runs are told.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
[Obsolete("A member compacts by size itself. Set MemberOptions.AutoCompactionBytes.")]
public sealed class SizeCompactor(long limit, TimeProvider clock, Func<(long Bytes, long Compacted, long Revision)> measure, Func<long, CancellationToken, ValueTask<EtcdError>> compact, ILog log)
    : AutoCompactor(clock, EarlyCompactionRule.KeptTime, compact, log)
{
    private long _revisionAtLastStep;

    /// <inheritdoc/>
    protected override string Mode => "size";

    /// <inheritdoc/>
    protected override long ChooseRevision()
    {
        (long bytes, long compacted, long newest) = measure();

        // Rounding up reaches the newest revision, which may be the deletion that frees a full database.
        long revision = Math.Min(compacted + ((newest - compacted + 1) / 2), _revisionAtLastStep);
        return bytes > limit && revision > compacted ? revision : 0;
    }

    /// <inheritdoc/>
    protected override void OnStepEnded() => _revisionAtLastStep = measure().Revision;

    /// <inheritdoc/>
    protected override LogField Describe() => ("size-limit-bytes", limit);
}
