using Netcd.Server.Refusals;

namespace Netcd.Server.Tests.Refusals;

public sealed class OpenCallsTests
{
    [Fact]
    public void A_call_that_completes_while_others_are_being_ended_is_left_alone()
    {
        // The object of a completed call may already serve another request.
        var open = new OpenCalls<string>();
        open.Add("first");
        open.Add("second");
        var ended = new List<string>();

        open.ForEach(call =>
        {
            ended.Add(call);
            open.Remove(call == "first" ? "second" : "first");
        });

        Assert.Single(ended);
    }
}
