namespace Netcd.Primitives;

/// <summary>An internal promise does not hold. Never caught to continue: the host logs it and stops the member.</summary>
internal sealed class InvariantViolationException(string message, Exception? cause = null) : Exception(message, cause);
