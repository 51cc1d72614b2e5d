namespace Netcd.Core.Scheduling;

/// <summary>The TLS handshakes of one address that have not begun.</summary>
/// <param name="Count">Their number.</param>
/// <param name="Wait">How long the oldest one has waited.</param>
internal readonly record struct HandshakeBacklog(int Count, TimeSpan Wait);
