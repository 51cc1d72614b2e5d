using System.Buffers;
using System.ComponentModel;
using System.Runtime.ExceptionServices;
using Netcd.Protocol.Codec;
using Netcd.Storage;

namespace Netcd.Core.Mvcc;

/// <summary>
/// The remainder of a large range, which is copied from storage as it is sent. It prevents pages from being reused
/// until it is released or disposed. Thread-safe.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class RangeRest : IDisposable
{
    private const int CopyBytes = 64 << 10;

    private readonly Lock _lock = new();
    private readonly Queue<PooledBuffer> _copies = new();
    private MvccView? _view;
    private RangePairs _pairs;
    private ExceptionDispatchInfo? _damage;

    internal RangeRest(MvccView view, in RangePairs pairs)
    {
        _view = view;
        _pairs = pairs;
        Size = _pairs.LocateRest(view.State);
    }

    /// <summary>The exact total size of the remainder in bytes. It does not change as fields are written.</summary>
    public long Size { get; }

    /// <summary>Writes the next whole fields. Does nothing once all are written or this object is disposed.</summary>
    /// <param name="output">The destination.</param>
    /// <param name="limit">
    /// The maximum number of bytes to write, unless a single field or a block copied by <see cref="Release"/> is
    /// larger.
    /// </param>
    /// <exception cref="InvalidDatabaseException">A page was damaged after the range began.</exception>
    public void WriteNext(IBufferWriter<byte> output, int limit)
    {
        lock (_lock)
        {
            _damage?.Throw();
            if (_view is not null)
            {
                if (_pairs.WriteNext(_view.State, output, limit))
                {
                    LetGo();
                }
            }
            else if (_copies.TryDequeue(out PooledBuffer? copy))
            {
                output.Write(copy.Written);
                copy.Dispose();
            }
        }
    }

    /// <summary>
    /// Copies the unwritten fields into memory and releases the state, so that a slow client does not hold pages.
    /// A timer calls this, so a damaged page is reported by the next <see cref="WriteNext"/> instead.
    /// </summary>
    public void Release()
    {
        lock (_lock)
        {
            try
            {
                for (bool isLast = _view is null; !isLast;)
                {
                    var copy = new PooledBuffer(CopyBytes);
                    _copies.Enqueue(copy);
                    isLast = _pairs.WriteNext(_view!.State, copy, CopyBytes);
                }
            }
            catch (InvalidDatabaseException damage)
            {
                _damage = ExceptionDispatchInfo.Capture(damage);
            }

            LetGo();
        }
    }

    /// <summary>Releases the state and any copied fields.</summary>
    public void Dispose()
    {
        lock (_lock)
        {
            LetGo();
            while (_copies.TryDequeue(out PooledBuffer? copy))
            {
                copy.Dispose();
            }
        }
    }

    private void LetGo()
    {
        _pairs.Dispose();
        _view?.Release();
        _view = null;
    }
}
