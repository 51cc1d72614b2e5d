using System.Net;
using Google.Protobuf;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;
using Netcd.Rpc.Calls;
using Netcd.Rpc.Server;

namespace Netcd.Etcdctl.Tests;

/// <summary>
/// A leader of etcd 3.4 or 3.5 can drop a membership change that directly follows another. A real one does so rarely,
/// so these tests use a server that always does.
/// </summary>
public sealed class ReplacementOrderTests
{
    private const ulong OldId = 1;
    private const ulong NewId = 2;

    private readonly List<Member> _members = [];
    private bool _dropsNextChange;

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, false)]
    [InlineData(true, true)]
    public async Task A_replacement_succeeds_at_a_leader_that_drops_consecutive_changes(bool isLearner, bool isCorrupt)
    {
        // A learner is removed before the addition, and a running voter is removed after the promotion.
        _members.Add(new Member { ID = OldId, Name = "old", PeerURLs = { "http://old:2380" }, IsLearner = isLearner });
        var options = new RpcServerOptions();
        options.Listeners.Add(new RpcListener(new IPEndPoint(IPAddress.Loopback, 0)) { Services = Leader(isCorrupt) });
        await using var server = new RpcServer(options);
        await server.StartAsync();

        CtlRun run = await new CtlRun().RunAsync(
            $"--endpoints={server.Listeners[0].BoundEndPoint}", "--command-timeout=1m",
            "member", "replace", "old", "--name=new", "--peer-urls=http://new:2380");

        Assert.True(run.ExitCode == 0, run.Error);
        Assert.Equal([(NewId, isLearner)], _members.Select(static member => (member.ID, member.IsLearner)));
    }

    private RpcServiceTable Leader(bool isCorrupt)
    {
        var table = new RpcServiceTable();
        var header = new ResponseHeader { MemberId = OldId };
        Serve("Maintenance/Status", StatusRequest.Parser, _ => new StatusResponse { Header = header });

        // As in etcd 3.4, the list is never linearizable.
        Serve("Cluster/MemberList", MemberListRequest.Parser, _ =>
            new MemberListResponse { Header = header, Members = { _members } });
        Serve("KV/Range", RangeRequest.Parser, request =>
        {
            _dropsNextChange &= request.Serializable;
            return isCorrupt
                ? throw new RpcException(RpcStatusCode.DataLoss, EtcdError.Corrupt.Message())
                : new RangeResponse { Header = header };
        });
        Serve("Cluster/MemberRemove", MemberRemoveRequest.Parser, request =>
        {
            BeginChange();
            _members.RemoveAll(member => member.ID == request.ID);
            return new MemberRemoveResponse { Header = header, Members = { _members } };
        });
        Serve("Cluster/MemberPromote", MemberPromoteRequest.Parser, request =>
        {
            BeginChange();
            _members.Single(member => member.ID == request.ID).IsLearner = false;
            return new MemberPromoteResponse { Header = header, Members = { _members } };
        });
        Serve("Cluster/MemberAdd", MemberAddRequest.Parser, request =>
        {
            BeginChange();
            var added = new Member { ID = NewId, Name = "new", PeerURLs = { request.PeerURLs }, IsLearner = true };
            _members.Add(added);

            // The new member starts at once. It publishes its name through the log, which ends the leader's race.
            _dropsNextChange = false;
            return new MemberAddResponse { Header = header, Member = added, Members = { _members } };
        });
        return table;

        void Serve<TRequest, TResponse>(string method, MessageParser<TRequest> parser, Func<TRequest, TResponse> answer)
            where TRequest : class, IMessage<TRequest>
            where TResponse : class, IMessage<TResponse> =>
            table.Unary<TRequest, TResponse>($"/etcdserverpb.{method}", parser, (_, request) => new(answer(request)));
    }

    private void BeginChange()
    {
        if (_dropsNextChange)
        {
            throw new RpcException(RpcStatusCode.Unavailable, EtcdError.Timeout.Message());
        }

        _dropsNextChange = true;
    }
}
