using Netcd.Core.State.Membership;
using Netcd.Server.Options.Validation;

namespace Netcd.Server.Startup.Parts;

/// <summary>Compares URLs after resolving their host names.</summary>
internal sealed class ResolvedUrls : IUrlComparer
{
    /// <inheritdoc/>
    public bool AreSame(IReadOnlyList<string> left, IReadOnlyList<string> right) => BootstrapCheck.AreSame(left, right);
}
