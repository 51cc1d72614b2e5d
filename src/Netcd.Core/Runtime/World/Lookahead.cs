using System.Runtime.ExceptionServices;

namespace Netcd.Core.Runtime.World;

/// <summary>Runs the next steps of a long job on other threads, while the caller uses the result of one.</summary>
/// <remarks>
/// The caller itself runs a step that no other thread has begun, so it never depends on the background. That keeps the
/// simulator, which has one thread, from waiting forever. A job of one step starts no thread.
/// </remarks>
internal static class Lookahead
{
    /// <summary>Returns the results of the steps in order, and throws the failure of a step in its place.</summary>
    /// <param name="world">Provides the threads. With null, each step runs when its result is asked for.</param>
    /// <param name="name">The name of the threads.</param>
    /// <param name="depth">
    /// How many steps may run while the caller uses a result. With 1, each step is taken from
    /// <paramref name="steps"/> after the previous one has ended, so the steps may share state.
    /// </param>
    /// <param name="steps">The steps, which are enumerated on the caller's thread.</param>
    /// <returns>A sequence whose disposal waits for the steps that are running, and drops the others.</returns>
    public static IEnumerable<T> Run<T>(IWorld? world, string name, int depth, IEnumerable<Func<T>> steps)
    {
        var pending = new Queue<Step<T>>();
        using IEnumerator<Func<T>> next = steps.GetEnumerator();
        try
        {
            while (pending.Count > 0 || next.MoveNext())
            {
                T result = pending.TryDequeue(out Step<T>? oldest) ? oldest.Take() : next.Current();
                while (world is not null && pending.Count < depth && next.MoveNext())
                {
                    var step = new Step<T>(next.Current);
                    pending.Enqueue(step);
                    world.RunInBackground(name, step.Run);
                }

                yield return result;
            }
        }
        finally
        {
            while (pending.TryDequeue(out Step<T>? step))
            {
                step.Drop();
            }
        }
    }

    private sealed class Step<T>(Func<T> work)
    {
        private readonly Lock _running = new();
        private Func<T>? _work = work;
        private T? _result;
        private ExceptionDispatchInfo? _failure;

        public void Run()
        {
            lock (_running)
            {
                try
                {
                    _result = _work is null ? _result : _work();
                }
                catch (Exception e)
                {
                    _failure = ExceptionDispatchInfo.Capture(e);
                }

                _work = null;
            }
        }

        public T Take()
        {
            Run();
            _failure?.Throw();
            return _result!;
        }

        public void Drop()
        {
            lock (_running)
            {
                _work = null;
            }
        }
    }
}
