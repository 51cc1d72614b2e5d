using Netcd.Core.Runtime.World;

namespace Netcd.Core.Host.Offline;

/// <summary>The world of a member that runs for a moment inside a tool, on the thread of its caller.</summary>
internal interface IToolWorld : IWorld
{
    /// <summary>Lets the member's loops run until a condition holds, which is looked at between their turns.</summary>
    void Run(Func<bool> until);
}
