using System.Collections.Concurrent;
using System.ComponentModel;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Netcd.Rpc.Certificates;

/// <summary>What a PEM file said at one moment. Every failure names the file and what is wrong with it. Immutable.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class PemFile
{
    private static readonly ConcurrentDictionary<string, PemFile> Pipes = new();

    private readonly byte[] _content;

    private PemFile(string path, byte[] content) => (Path, _content) = (path, content);

    /// <summary>Where it is.</summary>
    public string Path { get; }

    /// <summary>Its bytes.</summary>
    public ReadOnlySpan<byte> Content => _content;

    /// <summary>Its text, whatever byte-order mark it has. Files that were joined without a line end between them are read as if they had one.</summary>
    public string Text => new StreamReader(new MemoryStream(_content)).ReadToEnd().Replace("----------BEGIN ", "-----\n-----BEGIN ", StringComparison.Ordinal);

    /// <summary>Reads a file, following symbolic links. A pipe is read once, and keeps that content.</summary>
    /// <exception cref="InvalidDataException">It cannot be read.</exception>
    public static PemFile Read(string path)
    {
        try
        {
            if (Pipes.TryGetValue(path, out PemFile? drained))
            {
                return drained;
            }

            using FileStream file = SharedFile.OpenRead(path);
            using var content = new MemoryStream();
            file.CopyTo(content);
            var read = new PemFile(path, content.ToArray());
            return file.CanSeek ? read : Pipes.GetOrAdd(path, read);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new InvalidDataException($"open {path}: {Reason(path, e)}", e);
        }
    }

    /// <summary>All certificates of the file, in its order; at least one.</summary>
    /// <exception cref="InvalidDataException">One is broken, or there is none.</exception>
    public X509Certificate2Collection Certificates()
    {
        var certificates = new X509Certificate2Collection();
        try
        {
            certificates.ImportFromPem(Text);
        }
        catch (CryptographicException e)
        {
            throw new InvalidDataException($"{Path}: {e.Message}", e);
        }

        return certificates.Count > 0 ? certificates : throw new InvalidDataException($"{Path}: tls: failed to find any PEM data in certificate input");
    }

    private static string Reason(string path, Exception e) => e switch
    {
        FileNotFoundException or DirectoryNotFoundException => "no such file or directory",
        UnauthorizedAccessException when Directory.Exists(path) => "is a directory",
        UnauthorizedAccessException => "permission denied",
        _ => e.Message,
    };
}
