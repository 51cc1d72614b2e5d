using Netcd.Rpc.Names;

namespace Netcd.Rpc.Tests;

public sealed class ServiceRecordsTests
{
    // One question for _x._tcp.d, and two answers whose names point back into it.
    [Fact]
    public void Records_come_in_the_order_of_their_priority()
    {
        byte[] message = Convert.FromHexString(
            "12348180000100020000000002" + "5f78" + "04" + "5f746370" + "01" + "64" + "00" + "00210001"
            + "c00c" + "0021" + "0001" + "00000000" + "000a" + "0014" + "0000" + "094c" + "0162" + "c014"
            + "c00c" + "0021" + "0001" + "00000000" + "000a" + "000a" + "0000" + "094b" + "0161" + "c014");
        Assert.Equal(["a.d:2379", "b.d:2380"], ServiceRecords.Read(message).Select(static r => r.Target));
    }

    [Theory]
    [InlineData("")]
    [InlineData("123481800001000100000000")]
    [InlineData("123481800001000100000000c00c00210001")]
    public void Nonsense_is_refused(string hex) => Assert.Throws<IOException>(() => ServiceRecords.Read(Convert.FromHexString(hex)));

    [Fact]
    public void The_root_as_target_is_no_endpoint()
    {
        byte[] message = Convert.FromHexString(
            "12348180000100010000000002" + "5f78" + "04" + "5f746370" + "01" + "64" + "00" + "00210001"
            + "c00c" + "0021" + "0001" + "00000000" + "0007" + "0000" + "0000" + "0000" + "00");
        Assert.Empty(ServiceRecords.Read(message));
    }

    [Theory]
    [InlineData("etcd-client", "http://a:1")]
    [InlineData("etcd-client-ssl", "https://a:1")]
    public void One_client_service_is_enough_if_the_other_cannot_be_looked_up(string known, string url)
    {
        var found = ServiceRecords.FindClientUrls(
            "d", "", (service, _) => service == known ? [new("a:1", 0, 0)] : throw new IOException("refused"));

        Assert.Equal(url, Assert.Single(found).Url);
    }
}
