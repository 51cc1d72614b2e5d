using System.Collections.Frozen;
using System.Formats.Asn1;
using System.Security.Cryptography.X509Certificates;
using Netcd.Rpc.Certificates;
using Netcd.Telemetry.Logging;

namespace Netcd.Server.Tls;

/// <summary>
/// The serial numbers in a file of revocation lists (RFC 5280, section 5.1), each in PEM or DER. As in etcd, it does
/// not matter which CA issued a list. Thread-safe.
/// </summary>
/// <param name="file">The lists.</param>
/// <param name="log">Log of changes.</param>
/// <exception cref="InvalidDataException">The file is missing, has no list, or has a damaged one.</exception>
internal sealed class RevocationList(string file, ILog log)
{
    private readonly WatchedFiles<FrozenSet<string>> _files = new([file], files => Load(files[0], log), log);

    /// <summary>The revoked serial numbers, as the file has them now.</summary>
    public IReadOnlySet<string> Serials => _files.Current;

    /// <summary>Returns the serial numbers that decide whether the other side of a connection is revoked.</summary>
    /// <remarks>As in etcd, only presented certificates count. A root may have the number of a revoked one.</remarks>
    public static string[] SerialsOf(X509Certificate2 certificate, X509Chain? chain) =>
    [
        .. ((X509Certificate2[])[certificate, .. chain?.ChainPolicy.ExtraStore ?? []])
            .Select(static shown => Convert.ToHexString(shown.SerialNumberBytes.Span)),
    ];

    /// <summary>A part that may be a damaged list fails the whole file, because its clients would get in.</summary>
    private static FrozenSet<string> Load(PemFile file, ILog log)
    {
        List<List<string>> lists = [];
        foreach (FilePart part in file.Parts)
        {
            try
            {
                lists.Add(SerialNumbers(part.Data));
            }
            catch (AsnContentException e)
            {
                string problem = $"{part} {part.Problem ?? "is malformed or of another kind"}";
                if (part.Problem is not null || part.Label?.Contains("CRL", StringComparison.Ordinal) != false)
                {
                    throw new InvalidDataException($"{file.Path} is not a certificate revocation list: {problem}", e);
                }

                log.Warn("ignored a part of a revocation list file", [("path", file.Path), ("error", problem)]);
            }
        }

        return lists.Count > 0
            ? lists.SelectMany(static serials => serials).ToFrozenSet(StringComparer.Ordinal)
            : throw new InvalidDataException($"{file.Path} is not a certificate revocation list in PEM or DER");
    }

    private static List<string> SerialNumbers(byte[] der)
    {
        var block = new AsnReader(der, AsnEncodingRules.DER);
        AsnReader list = block.ReadSequence().ReadSequence();
        block.ThrowIfNotEmpty();
        if (list.PeekTag().HasSameClassAndValue(Asn1Tag.Integer))
        {
            list.ReadInteger();
        }

        list.ReadEncodedValue();
        list.ReadEncodedValue();
        SkipTime(list);
        if (list.HasData && IsTime(list.PeekTag()))
        {
            SkipTime(list);
        }

        var serials = new List<string>();
        if (list.HasData && list.PeekTag().HasSameClassAndValue(Asn1Tag.Sequence))
        {
            for (AsnReader revoked = list.ReadSequence(); revoked.HasData;)
            {
                serials.Add(Convert.ToHexString(revoked.ReadSequence().ReadIntegerBytes().Span));
            }
        }

        return serials;
    }

    private static bool IsTime(Asn1Tag tag) => tag.HasSameClassAndValue(Asn1Tag.UtcTime) || tag.HasSameClassAndValue(Asn1Tag.GeneralizedTime);

    private static void SkipTime(AsnReader list)
    {
        if (!IsTime(list.PeekTag()))
        {
            throw new AsnContentException("a required timestamp is missing");
        }

        list.ReadEncodedValue();
    }
}
