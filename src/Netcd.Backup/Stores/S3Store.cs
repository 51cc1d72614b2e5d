using System.Net;
using Amazon.S3;
using Amazon.S3.Model;
using Org.BouncyCastle.Crypto.Digests;

namespace Netcd.Backup.Stores;

/// <summary>Stores backups in a bucket of S3, or of a server that speaks its protocol.</summary>
/// <param name="location">The location as the operator wrote it.</param>
/// <param name="bucket">The bucket.</param>
/// <param name="prefix">The prefix of all names, which is empty or ends in a slash.</param>
/// <param name="client">Makes the requests.</param>
internal sealed class S3Store(string location, S3Bucket bucket, string prefix, S3Client client) : IBackupStore
{
    private const string ContentType = "application/octet-stream";

    // S3 takes 10,000 parts of at least 5 MiB: files of up to 160 GB, or 50 GB if memory is very short.
    private static readonly int PartBytes =
        (int)Math.Clamp(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 64, 5 << 20, 16 << 20);

    /// <inheritdoc/>
    public string Location => location;

    /// <summary>Where the credentials come from. It contains no secret.</summary>
    public required string CredentialSource { get; init; }

    private ServerSideEncryptionMethod? Encryption => bucket.Encryption is { } kind ? new(kind) : null;

    /// <inheritdoc/>
    public IReadOnlyList<string> List(string folder) => ListAfter(folder, "");

    /// <inheritdoc/>
    public IReadOnlyList<string> ListAfter(string folder, string name)
    {
        string start = folder.Length == 0 ? prefix : $"{prefix}{folder}/";
        IEnumerable<string> keys = Pages(start, name).SelectMany(page =>
            (folder.Length == 0 ? page.CommonPrefixes : page.S3Objects?.Select(static file => file.Key)) ?? []);
        return [.. keys.Where(key => key?.Length > start.Length).Select(key => key[start.Length..].TrimEnd('/'))];
    }

    long IBackupStore.SizeOf(string folder) =>
        Pages($"{prefix}{folder}/", "").SelectMany(static page => page.S3Objects ?? []).Sum(static f => f.Size ?? 0);

    private IEnumerable<ListObjectsV2Response> Pages(string start, string name)
    {
        string? token = null;
        HashSet<string?> used = [null, ""];
        do
        {
            ListObjectsV2Response page = client.Call(s3 => s3.ListObjectsV2Async(new()
            {
                BucketName = bucket.Name,
                Prefix = start,
                Delimiter = "/",

                // Some servers reject a request that has both.
                StartAfter = name.Length == 0 || token is not null ? null : start + name,
                ContinuationToken = token,
            }));
            if (page is { IsTruncated: null, Name: null, KeyCount: null, CommonPrefixes: null, S3Objects: null })
            {
                // Another kind of server must not look like an empty bucket.
                throw Lacks("list of files");
            }

            yield return page;
            token = page.IsTruncated != true ? null
                : used.Add(page.NextContinuationToken) ? page.NextContinuationToken
                : throw Lacks("new continuation token");
        }
        while (token is not null);
    }

    /// <inheritdoc/>
    public void Write(string name, IEnumerable<ReadOnlyMemory<byte>> pieces)
    {
        using IEnumerator<ArraySegment<byte>> parts = PartsOf(pieces).GetEnumerator();
        parts.MoveNext();
        if (parts.Current.Count < PartBytes)
        {
            Put(name, parts.Current);
            return;
        }

        string upload = client.Call(s3 => s3.InitiateMultipartUploadAsync(new()
        {
            BucketName = bucket.Name,
            Key = prefix + name,
            ContentType = ContentType,
            ServerSideEncryptionMethod = Encryption,
            ServerSideEncryptionKeyManagementServiceKeyId = bucket.KmsKey,
        })).UploadId ?? throw Lacks("UploadId");
        try
        {
            var tags = new List<PartETag>();
            do
            {
                tags.Add(PutPart(name, upload, tags.Count + 1, parts.Current));
            }
            while (parts.MoveNext() && parts.Current.Count > 0);
            Complete(name, upload, tags);
        }
        catch
        {
            Abort(name, upload);
            throw;
        }
    }

    /// <inheritdoc/>
    public int Read(string name, long offset, Span<byte> buffer)
    {
        var range = new ByteRange(offset, offset + buffer.Length - 1);
        try
        {
            using GetObjectResponse response = client.Call(
                s3 => s3.GetObjectAsync(new() { BucketName = bucket.Name, Key = prefix + name, ByteRange = range }));

            // rclone sends a range with status 200, so the status alone does not show that the header was ignored.
            bool isRange = response.HttpStatusCode != HttpStatusCode.OK || !string.IsNullOrEmpty(response.ContentRange);
            return offset > 0 && !isRange
                ? throw new IOException(
                    $"{location}: the server ignores the Range header, so large files cannot be read")
                : response.ResponseStream.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false);
        }
        catch (IOException e)
            when (e.InnerException is AmazonS3Exception { StatusCode: HttpStatusCode.RequestedRangeNotSatisfiable })
        {
            return 0;
        }
    }

    /// <inheritdoc/>
    public void Delete(string name)
    {
        try
        {
            client.Call(s3 => s3.DeleteObjectAsync(bucket.Name, prefix + name));
        }
        catch (FileNotFoundException)
        {
            // Google's server reports a file that is already gone, and Amazon's does not.
        }
    }

    /// <inheritdoc/>
    public void DeleteIfEmpty(string folder)
    {
        // A folder of S3 ends with its last file.
    }

    /// <summary>Parts of equal size, as some servers demand, then a shorter one, which may be empty.</summary>
    private static IEnumerable<ArraySegment<byte>> PartsOf(IEnumerable<ReadOnlyMemory<byte>> pieces)
    {
        using var part = new MemoryStream();
        foreach (ReadOnlyMemory<byte> piece in pieces)
        {
            for (ReadOnlyMemory<byte> rest = piece; !rest.IsEmpty;)
            {
                int count = Math.Min(rest.Length, PartBytes - (int)part.Length);
                if (part.Length + count > part.Capacity)
                {
                    // The stream's own doubling would overshoot the size of a part.
                    part.Capacity = (int)Math.Min(PartBytes, 2 * (part.Length + count));
                }

                part.Write(rest.Span[..count]);
                rest = rest[count..];
                if (part.Length == PartBytes)
                {
                    yield return new(part.GetBuffer(), 0, PartBytes);
                    part.SetLength(0);
                }
            }
        }

        yield return new(part.GetBuffer(), 0, (int)part.Length);
    }

    /// <summary>
    /// Buckets with Object Lock reject an upload without a checksum, and every S3 server knows this one. It only
    /// detects accidental damage, and does not come from OpenSSL because the FIPS provider has no MD5.
    /// </summary>
    private static string ChecksumOf(ArraySegment<byte> content)
    {
        var md5 = new MD5Digest();
        byte[] hash = new byte[md5.GetDigestSize()];
        md5.BlockUpdate(content);
        md5.DoFinal(hash);
        return Convert.ToBase64String(hash);
    }

    private static MemoryStream StreamOf(ArraySegment<byte> content) => new(content.Array!, 0, content.Count, false);

    private IOException Lacks(string what) =>
        new($"{location}: the response of the server has no {what}: check AWS_ENDPOINT_URL");

    private void Put(string name, ArraySegment<byte> content) => client.Call(s3 => s3.PutObjectAsync(new()
    {
        BucketName = bucket.Name,
        Key = prefix + name,
        ContentType = ContentType,
        InputStream = StreamOf(content),
        MD5Digest = ChecksumOf(content),
        UseChunkEncoding = false,
        ServerSideEncryptionMethod = Encryption,
        ServerSideEncryptionKeyManagementServiceKeyId = bucket.KmsKey,
    }));

    private PartETag PutPart(string name, string upload, int number, ArraySegment<byte> content) => new(
        number,
        client.Call(s3 => s3.UploadPartAsync(new()
        {
            BucketName = bucket.Name,
            Key = prefix + name,
            UploadId = upload,
            PartNumber = number,
            PartSize = content.Count,
            InputStream = StreamOf(content),
            MD5Digest = ChecksumOf(content),
            UseChunkEncoding = false,
        })).ETag);

    private void Complete(string name, string upload, List<PartETag> tags)
    {
        try
        {
            _ = client.Call(s3 => s3.CompleteMultipartUploadAsync(
                    new() { BucketName = bucket.Name, Key = prefix + name, UploadId = upload, PartETags = tags }))
                .ETag ?? throw Lacks("ETag");
        }
        catch (IOException e) when (e.InnerException is AmazonS3Exception { ErrorCode: "NoSuchUpload" })
        {
            // An earlier attempt may have succeeded without its response arriving. If not, this read fails.
            Read(name, 0, new byte[1]);
        }
    }

    private void Abort(string name, string upload)
    {
        try
        {
            client.Call(s3 => s3.AbortMultipartUploadAsync(bucket.Name, prefix + name, upload));
        }
        catch (IOException)
        {
            // The caller is told what ended the upload. Its parts are left to the bucket's lifecycle rule.
        }
    }
}
