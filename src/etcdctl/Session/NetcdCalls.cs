using Netcd.CommandLine.Commands;
using Netcd.Rpc;

namespace Netcd.Etcdctl.Session;

/// <summary>Explains the failures of calls that only netcd members serve.</summary>
internal static class NetcdCalls
{
    public static async Task<T> RequireNetcdAsync<T>(this Task<T> call, string advice = "")
    {
        try
        {
            return await call;
        }
        catch (RpcException e)
        {
            throw new CommandException(ExitCode.Error, e.Code == RpcStatusCode.Unimplemented
                ? $"this command is not supported by etcd, a gRPC proxy or netcd before 0.3{advice}"
                : e.Code == RpcStatusCode.InvalidArgument ? e.Message : ErrorText.Of(e));
        }
    }
}
