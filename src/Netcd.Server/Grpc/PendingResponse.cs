using System.Threading.Tasks.Sources;
using Netcd.Core.Replication.Requests;
using Netcd.Rpc.Calls;

namespace Netcd.Server.Grpc;

/// <summary>Waits for the result of a call and writes it. It serves one call at a time.</summary>
/// <remarks>It is reused with its call object, so waiting calls do not lengthen garbage collections.</remarks>
internal sealed class PendingResponse(ResponseWriter writer, RpcCall call) : IValueTaskSource
{
    private ManualResetValueTaskSourceCore<bool> _written;
    private ValueTask<ApplyResult> _result;
    private Action? _onResult;

    /// <summary>Completes when the response is written. Await it exactly once.</summary>
    public ValueTask WriteAsync(ValueTask<ApplyResult> result)
    {
        _written.Reset();
        _result = result;
        _result.GetAwaiter().UnsafeOnCompleted(_onResult ??= OnResult);
        return new ValueTask(this, _written.Version);
    }

    void IValueTaskSource.GetResult(short token) => _written.GetResult(token);

    ValueTaskSourceStatus IValueTaskSource.GetStatus(short token) => _written.GetStatus(token);

    void IValueTaskSource.OnCompleted(
        Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _written.OnCompleted(continuation, state, token, flags);

    private void OnResult() => _ = FinishAsync();

    // This waits, and therefore allocates, only for a response that is sent piece by piece.
    private async Task FinishAsync()
    {
        try
        {
            (ValueTask<ApplyResult> result, _result) = (_result, default);
            await writer.Write(call, await result);
        }
        catch (Exception e)
        {
            _written.SetException(e);
            return;
        }

        _written.SetResult(true);
    }
}
