using System.Text;
using Netcd.CommandLine.Commands;
using Netcd.Etcdctl.Session;

namespace Netcd.Etcdctl.Tests;

public sealed class PasswordInputTests
{
    private const string Saved = "\uFEFFsécret\r\n";

    [Fact]
    public void Byte_order_mark_and_carriage_return_are_not_part_of_the_password() =>
        Assert.Equal("sécret", InputLines.ReadUpToEnd(new MemoryStream(Encoding.UTF8.GetBytes(Saved))));

    [Theory]
    [InlineData("utf-16")]
    [InlineData("latin1")]
    public void Other_encodings_are_refused(string encoding) => Assert.Throws<CommandException>(
        () => InputLines.ReadUpToEnd(new MemoryStream(Encoding.GetEncoding(encoding).GetBytes(Saved))));
}
