namespace Netcd.Core.Runtime.World;

/// <summary>The end of a wait: a loop's turn has the result that a caller awaits.</summary>
internal interface ICompletion
{
    /// <summary>Lets the caller continue. Called once.</summary>
    /// <param name="onThisThread">Whether the caller may continue inside of this call, on this thread.</param>
    void Deliver(bool onThisThread);
}
