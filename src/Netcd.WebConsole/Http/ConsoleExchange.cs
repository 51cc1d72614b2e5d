using Netcd.Client;

namespace Netcd.WebConsole.Http;

/// <summary>One HTTP request to the console and its response, whoever has the port. Belongs to its handler; not thread-safe.</summary>
internal abstract class ConsoleExchange
{
    /// <summary>Request method, upper case.</summary>
    public abstract string Method { get; }

    /// <summary>Decoded path without the query.</summary>
    public abstract string Path { get; }

    /// <summary>Query with or without its leading <c>?</c>, not decoded.</summary>
    public abstract string Query { get; }

    /// <summary>Whether the connection uses TLS.</summary>
    public abstract bool IsTls { get; }

    /// <summary>The user that the client's verified certificate names; null when certificates name no users here.</summary>
    public virtual string? CertificateUser => null;

    /// <summary>The restriction that the server's settings put on this request, or null if there is none.</summary>
    public virtual ConsoleRestriction? Restriction => null;

    /// <summary>The address for which <see cref="ClientOptions"/> makes calls, or null if it has no effect.</summary>
    internal virtual System.Net.IPAddress? Address => null;

    /// <summary>Cancelled when the client has left.</summary>
    public abstract CancellationToken Aborted { get; }

    /// <summary>A request header; null when it was not sent.</summary>
    public abstract string? Header(string name);

    /// <summary>The whole request body.</summary>
    /// <param name="limit">Most bytes to take.</param>
    /// <returns>Null: it is longer.</returns>
    public abstract ValueTask<byte[]?> ReadBodyAsync(int limit);

    /// <summary>Sets a response header, before the response begins.</summary>
    public abstract void SetHeader(string name, string value);

    /// <summary>Answers with a whole body.</summary>
    public abstract ValueTask WriteAsync(int status, string contentType, ReadOnlyMemory<byte> body);

    /// <summary>Begins an answer with status 200 that has no end yet.</summary>
    public abstract ValueTask BeginAsync(string contentType);

    /// <summary>Sends the next piece of such an answer at once.</summary>
    /// <exception cref="OperationCanceledException">The client has left.</exception>
    /// <exception cref="IOException">The client has left.</exception>
    public abstract ValueTask SendAsync(ReadOnlyMemory<byte> piece);

    /// <summary>Returns the options for the client of a user who signs in with this request.</summary>
    /// <param name="shared">The console's client options, which are returned unchanged by default.</param>
    public virtual EtcdClientOptions ClientOptions(EtcdClientOptions shared) => shared;

    /// <summary>Breaks off a response that the client does not read. Any thread may call this.</summary>
    public virtual void Abort()
    {
    }
}
