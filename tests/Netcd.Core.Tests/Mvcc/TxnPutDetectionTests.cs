using Google.Protobuf;
using Netcd.Core.State.Mvcc;
using Netcd.Protocol.Rpc;

namespace Netcd.Core.MvccTests;

public sealed class TxnPutDetectionTests
{
    [Fact]
    public void Put_is_found_in_any_position()
    {
        var put = new RequestOp { RequestPut = new() };
        var range = new RequestOp { RequestRange = new() };
        TxnRequest[] requests =
        [
            new(), new() { Success = { range } }, new() { Success = { put } }, new() { Success = { range, put } },
            new() { Failure = { put } },
            new() { Success = { new RequestOp { RequestTxn = new() { Success = { put } } } } },
        ];

        Assert.Equal([false, false, true, true, true, true], requests.Select(r => QuotaCost.HasPut(r.ToByteArray())));
    }
}
