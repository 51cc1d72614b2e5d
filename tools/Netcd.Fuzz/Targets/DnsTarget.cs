using Netcd.Rpc.Names;

namespace Netcd.Fuzz.Targets;

/// <summary>The input is a DNS response, which is read for SRV and PTR records.</summary>
internal sealed class DnsTarget : FuzzTarget
{
    private const byte Pointer = 12;
    private const byte Service = 33;

    public override IEnumerable<byte[]> Seeds() =>
    [
        Response(Service, [0, 1, 0, 5, 9, 76, 1, .. "a"u8, 0xc0, 12], [0, 0, 0, 0, 0, 0, 0]),
        Response(Pointer, [4, .. "node"u8, 4, .. "test"u8, 0], [0xc0, 12]),
    ];

    protected override bool Run(byte[] input) =>
        Accepts<IOException>(() => ServiceRecords.Read(input))
        & Accepts<IOException>(() => DnsResponse.Records(input, Pointer, at => DnsResponse.Name(input, ref at)));

    private static byte[] Response(byte type, params byte[][] records) =>
    [
        0, 1, 0x81, 0x80, 0, 1, 0, (byte)records.Length, 0, 0, 0, 0,
        5, .. "_etcd"u8, 4, .. "_tcp"u8, 4, .. "test"u8, 0, 0, type, 0, 1,
        .. records.SelectMany(data => (byte[])[0xc0, 12, 0, type, 0, 1, 0, 0, 0, 60, 0, (byte)data.Length, .. data]),
    ];
}
