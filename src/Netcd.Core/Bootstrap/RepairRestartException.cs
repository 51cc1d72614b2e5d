using System.ComponentModel;

namespace Netcd.Core.Bootstrap;

/// <summary>The former name of <see cref="MemberRestartException"/>, which derives from it.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
[Obsolete("Use MemberRestartException.")]
public class RepairRestartException(string message) : IOException(message);
