using System.Net;
using System.Text;
using Netcd.Processes;

namespace Netcd.Bench.Limits;

/// <summary>Serves a directory as a read-only bucket of S3 on loopback, and delays each response.</summary>
internal sealed class DelayedBucket : IDisposable
{
    private const int PageSize = 1000;

    private readonly HttpListener _listener = new();
    private readonly string _directory;
    private readonly string[] _names;
    private readonly TimeSpan _delay;
    private readonly Task _serving;
    private int _requests;

    public DelayedBucket(string directory, TimeSpan delay)
    {
        (_directory, _delay) = (directory, delay);
        _names = [.. Directory.GetFiles(directory, "*", SearchOption.AllDirectories)
            .Select(path => Path.GetRelativePath(directory, path)).Order(StringComparer.Ordinal)];
        _listener.Prefixes.Add(Url + "/");
        _listener.Start();

        // There are more of these than a client has requests under way.
        _serving = Task.WhenAll(Enumerable.Range(0, 128).Select(_ => ServeAsync()));
    }

    public string Url { get; } = $"http://127.0.0.1:{FreePorts.Take(1)[0]}";

    public int Requests => Volatile.Read(ref _requests);

    public void Dispose()
    {
        _listener.Close();
        _serving.GetAwaiter().GetResult();
    }

    private async Task ServeAsync()
    {
        try
        {
            while (true)
            {
                HttpListenerContext call = await _listener.GetContextAsync();
                Interlocked.Increment(ref _requests);
                await Task.Delay(_delay);

                // The files are smaller than the first range that a reader asks for.
                string name = call.Request.Url!.AbsolutePath["/bucket".Length..].TrimStart('/');
                call.Response.Close(
                    name.Length > 0 ? await File.ReadAllBytesAsync(Path.Join(_directory, name)) : List(call.Request),
                    willBlock: false);
            }
        }
        catch (Exception) when (!_listener.IsListening)
        {
            // The bucket was disposed.
        }
    }

    private byte[] List(HttpListenerRequest request)
    {
        // A backup of this benchmark has one timeline.
        string after = request.QueryString["continuation-token"] ?? request.QueryString["start-after"] ?? "";
        int found = Array.BinarySearch(_names, after, StringComparer.Ordinal);
        string[] page = [.. _names.Skip(found < 0 ? ~found : found + 1).Take(PageSize)];
        string content = string.IsNullOrEmpty(request.QueryString["prefix"])
            ? $"<CommonPrefixes><Prefix>{Path.GetDirectoryName(_names[0])}/</Prefix></CommonPrefixes>"
            : string.Concat(page.Select(static name => $"<Contents><Key>{name}</Key></Contents>"))
                + (page.Length < PageSize ? ""
                    : $"<IsTruncated>true</IsTruncated><NextContinuationToken>{page[^1]}</NextContinuationToken>");
        return Encoding.UTF8.GetBytes($"<ListBucketResult><Name>bucket</Name>{content}</ListBucketResult>");
    }
}
