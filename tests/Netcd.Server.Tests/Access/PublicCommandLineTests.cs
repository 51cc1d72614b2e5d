using Netcd.Server.Http;

namespace Netcd.Server.Tests.Access;

public sealed class PublicCommandLineTests
{
    [Theory]
    [InlineData("--initial-cluster-token=hunter2 --name a", "--initial-cluster-token=*** --name a")]
    [InlineData("-initial-cluster-token hunter2=a --name=discovery b", "-initial-cluster-token *** --name=discovery b")]
    [InlineData("--discovery https://d.example/abc --discovery-token=abc", "--discovery *** --discovery-token=***")]
    [InlineData("--backup-to=s3://key:hun/ter@2@bucket/a", "--backup-to=s3://***@bucket/a")]
    [InlineData("--initial-cluster=a=http://a:1,b=http://b:1", "--initial-cluster=a=http://a:1,b=http://b:1")]
    public void Tokens_and_credentials_are_masked(string given, string shown) =>
        Assert.Equal(shown, string.Join(' ', PublicCommandLine.Of(given.Split(' '))));
}
