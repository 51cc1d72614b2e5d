using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Output;
using Netcd.Protocol.Rpc;

namespace Netcd.Etcdctl.Session;

/// <summary>The endpoints that a command visits.</summary>
/// <param name="Urls">The endpoints.</param>
/// <param name="Problem">Why the endpoints do not lead to every member, or an empty string if they do.</param>
internal sealed record ClusterEndpoints(IReadOnlyList<string> Urls, string Problem = "")
{
    /// <summary>
    /// Returns the client URLs of the members. A shared URL, such as that of a load balancer, is a problem only for a
    /// member that has no URL of its own.
    /// </summary>
    public static ClusterEndpoints Of(IReadOnlyList<Member> members)
    {
        string[] urls = [.. members.SelectMany(static member => member.ClientURLs)];
        Member[] hidden = [.. members.Where(member => member.ClientURLs.Count > 0 && member.ClientURLs.All(
            url => members.Count(other => other.ClientURLs.Contains(url)) > 1))];
        if (hidden.Length == 0)
        {
            return new ClusterEndpoints(urls);
        }

        string names = string.Join(", ", hidden.Select(static member => member.Name));
        string shared = string.Join(", ", hidden.SelectMany(static member => member.ClientURLs).Distinct());
        return new ClusterEndpoints([.. urls.Distinct()], TerminalText.Printable(
            $"--cluster cannot reach every member, because several members advertise the same client URL ({shared}). "
            + $"Give {names} a unique --advertise-client-urls, or list the members in --endpoints instead"));
    }

    /// <summary>Returns the exit status of a command that has visited the endpoints.</summary>
    /// <exception cref="CommandException">The command could not visit every member.</exception>
    public int Conclude(bool hasSucceeded) => Problem.Length > 0
        ? throw new CommandException(ExitCode.Error, Problem)
        : hasSucceeded ? ExitCode.Success : ExitCode.Error;
}
