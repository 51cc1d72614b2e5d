namespace Netcd.Server.Hosting;

/// <summary>
/// The member cannot start for a reason that the user can fix, such as a port in use, a wrong initial cluster or
/// unreadable data. The message gives the reason.
/// </summary>
public sealed class MemberStartException(string message, Exception? cause = null) : Exception(message, cause);
