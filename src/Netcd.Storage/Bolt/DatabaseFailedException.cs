namespace Netcd.Storage.Bolt;

/// <summary>
/// Thrown when a write or sync of the database has failed, now or earlier. The state on disk is unknown, so no new
/// transaction can start.
/// </summary>
internal sealed class DatabaseFailedException(string message, Exception cause) : IOException(message, cause);
