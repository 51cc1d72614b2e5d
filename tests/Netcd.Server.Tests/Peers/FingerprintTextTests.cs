using Netcd.Core.Replication.Peers;
using Netcd.Server.Peers.Calls;

namespace Netcd.Server.Tests.Peers;

public sealed class FingerprintTextTests
{
    /// <summary>Release 0.7.0 needs the beginning of the first word, and exactly three numbers.</summary>
    [Theory]
    [InlineData(false, "fingerprint a b c\n")]
    [InlineData(true, "fingerprint-confirmed a b c\n")]
    public void An_answer_says_whether_its_member_is_confirmed(bool isConfirmed, string text)
    {
        var answer = new FingerprintAnswer(new FingerprintPoint(10, 11, 12)) { IsConfirmed = isConfirmed };

        Assert.Equal(text, FingerprintText.Write(answer));
        Assert.Equal(answer, FingerprintText.ReadAnswer(text));
    }
}
