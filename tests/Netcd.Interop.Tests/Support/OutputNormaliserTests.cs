using System.Text;

namespace Netcd.Interop.Tests.Support;

public sealed class OutputNormaliserTests
{
    [Theory]
    [InlineData("lease 4630a1fbb9e0a80f granted with TTL(100s)\n", "lease <ID0> granted with TTL(100s)\n")]
    [InlineData("Member  adbfaf71ec84630 added to cluster 3cb094b8721c8ceb", "Member <ID0> added to cluster <ID1>")]
    [InlineData("{\"ID\":5057720484064438287,\"again\":4630a1fbb9e0a80f}", "{\"ID\":<ID0>,\"again\":<ID0>}")]
    [InlineData("took = 2.07ms", "took = <DURATION>")]
    [InlineData("took = 526µs", "took = <DURATION>")]
    [InlineData("\"took\":\"861.5µs\"", "\"took\":\"<DURATION>\"")]
    [InlineData("remaining(99s)", "remaining(<SECONDS>s)")]
    [InlineData("h:1, 8e9e05c52164694d, 3.5.16, 20 kB, true, false, 2, 9, 9, \n", "h:1, <ID0>, 3.5.16, <SIZE>, true, false, 2, <INDEX>, <INDEX>, \n")]
    [InlineData("| a   | 20 kB |      true |     false |         2 |          9 |                  9 |   |", "| a | <SIZE> | true | false | 2 <ANY>")]
    [InlineData("+-----+---+\n| x   |\n+-----+---+", "+-+-+\n| x |\n+-+-+")]
    [InlineData("fe01cf57, 4, 9, 2.1 MB\n", "<HASH>, 4, 9, <SIZE>\n")]
    [InlineData("{\"hash\":1555713099,\"revision\":4,\"totalSize\":5}", "{\"hash\":<HASH>,\"revision\":4,\"totalSize\":<SIZE>}")]
    [InlineData("127.0.0.1:1, 1351291079\n", "127.0.0.1:1, 1351291079\n")]
    [InlineData("panic: boom\n\ngoroutine 1 [running]:\nmain()", "panic: boom\n<TRACE>")]
    [InlineData("rev 12345 stays, and so does deadbeef", "rev 12345 stays, and so does deadbeef")]
    public void What_must_differ_becomes_a_placeholder(string output, string comparable)
    {
        string actual = new OutputNormaliser().Normalise(output);
        Assert.StartsWith(comparable.Split("<ANY>")[0], actual, StringComparison.Ordinal);
        Assert.True(comparable.Contains("<ANY>", StringComparison.Ordinal) || comparable == actual, actual);
    }

    [Fact]
    public void The_order_of_a_clients_log_lines_does_not_count() =>
        Assert.Equal("b\n{\"level\":1}\n{\"level\":2}\na\n", new OutputNormaliser().Normalise("b\n{\"level\":2}\n{\"level\":1}\na\n"));

    [Fact]
    public void Known_texts_and_ids_get_their_own_names()
    {
        var normaliser = new OutputNormaliser();
        normaliser.Know("127.0.0.1:2379", "<ENDPOINT>");
        normaliser.KnowId(0xfdc1aebc4409fa1, "<MEMBER>");
        Assert.Equal("http://<ENDPOINT> <MEMBER> <MEMBER>", normaliser.Normalise("http://127.0.0.1:2379 fdc1aebc4409fa1 1142818005357469601"));
    }

    [Fact]
    public void Protobuf_is_shown_with_its_ids_replaced()
    {
        byte[] answer = [0x0A, 0x0B, 0x08, 0x96, 0xF0, 0xC2, 0x99, 0xA5, 0xE9, 0xB2, 0xE7, 0x8F, 0x01, 0x12, 0x03, (byte)'k', (byte)'e', (byte)'y'];
        Assert.Equal("{1:{1:<ID0>} 2:\"key\"}", new OutputNormaliser().Normalise(answer));
        Assert.Equal("plain\n", new OutputNormaliser().Normalise(Encoding.UTF8.GetBytes("plain\n")));
    }
}
