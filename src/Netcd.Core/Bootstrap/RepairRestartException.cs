using System.ComponentModel;

namespace Netcd.Core.Bootstrap;

/// <summary>
/// The member must be stopped and opened again to continue the repair of its database or a takeover, or because its
/// data directory is back. The <c>etcd</c> program and embedded members do this themselves.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class RepairRestartException(string message) : IOException(message);
