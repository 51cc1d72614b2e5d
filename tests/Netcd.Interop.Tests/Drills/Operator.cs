using System.Text.RegularExpressions;
using Netcd.Diagnosis.Sources;

namespace Netcd.Interop.Tests.Drills;

/// <summary>The steps of a person who knows only what netcd prints.</summary>
internal sealed class Operator(DrillCluster cluster, DrillWriter writer)
{
    private const string StartAdvice = "move any old data aside, and start it with the settings above";

    public DrillCluster Cluster => cluster;

    public DrillWriter Writer => writer;

    /// <summary>Waits until the client, the console and doctor agree on a state, and returns doctor's advice.</summary>
    public async Task<Advice> DiagnoseAsync(string state, string cause, bool canWrite = true)
    {
        await writer.ExpectAsync(canWrite);
        Task console = ConsoleAsync(state, cause);
        Task<Advice> doctor = DoctorAsync(state, cause);
        await Task.WhenAll(console, doctor);
        return await doctor;
    }

    public Task<Advice> DoctorAsync(string state, string cause, string flags = "") =>
        UntilAsync("doctor", state, cause, async () =>
        {
            ShellJob doctor = cluster.Start($"etcdctl {flags} doctor -w json");
            int status = await doctor.ExitAsync();
            Assert.Equal(Advice.Parse(doctor.Text).State == "healthy" ? 0 : 1, status);
            return doctor.Text;
        });

    /// <summary>Reads the overview of member a with a client's certificate.</summary>
    public async Task<Advice> ConsoleAsync(string state, string cause, string client = "root")
    {
        var tls = cluster.OptionsOf(client, "a").Tls!.ToHttp("127.0.0.1");
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false, SslOptions = tls });
        return await UntilAsync(
            "the console", state, cause, () => http.GetStringAsync(cluster.ClientUrl('a') + "/console/api/overview"));
    }

    /// <summary>Starts a member that must refuse, and returns its reason.</summary>
    public async Task<Advice> FailToStartAsync(char member)
    {
        await cluster.RestartAsync($"{member}");
        Assert.Equal(1, await cluster[member].ExitAsync());
        return Advice.Parse(await cluster[member].LineAsync("\"level\":\"fatal\""));
    }

    /// <summary>Runs <c>member replace</c>, and starts the member as that command says.</summary>
    public async Task ReplaceAsync(char member, string command)
    {
        ShellJob replace = await StartReplacementAsync(command);
        await StartAsToldAsync(member, replace);
        Assert.Equal(0, await replace.ExitAsync());
    }

    public async Task StartAsToldAsync(char member, ShellJob replace)
    {
        await replace.LineAsync(StartAdvice);
        await cluster.RunAsync($"rm -rf out/{member}/data");
        cluster.Configure(
            $"{member}", [.. Regex.Matches(replace.Text, "(?<=\n  )[a-z-]+: .*").Select(static key => key.Value)]);
        await cluster.RestartAsync($"{member}");
    }

    /// <summary>Checks that the cluster is healthy, and that each member has and backs up every write.</summary>
    public async Task VerifyAsync()
    {
        int size = cluster.Members.Length;
        string members = size == 1 ? "Single member" : $"{size} of {size} members up";
        await DiagnoseAsync("healthy", $"(?s)^(?!.*peer URL of . is wrong).*{members}.*continuous backup on");
        foreach (string url in cluster.Members.Select(cluster.ClientUrl))
        {
            (string[] lost, long revision) = await writer.FindLostAsync(url);
            Assert.Empty(lost);
            await Poll.UntilAsync($"revision {revision} in the backup of {url}", DrillCluster.Timeout, async () =>
            {
                Task<MetricsPage> page = MetricsPage.FetchAsync(url, cluster.OptionsOf("root", "a"), default);
                await ((Task)page).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                return page.IsCompletedSuccessfully && (await page).Sum("netcd_backup_revision") >= revision;
            });
        }
    }

    /// <summary>The command refuses while a peer reports a connection to the member, until its next dial.</summary>
    private Task<ShellJob> StartReplacementAsync(string command) =>
        Poll.UntilAsync("the peers to notice that the member has stopped", DrillCluster.Timeout, async () =>
        {
            ShellJob replace = cluster.Start(command);
            try
            {
                await replace.LineAsync(StartAdvice);
                return replace;
            }
            catch (EndOfStreamException) when (replace.Text.Contains("is still running"))
            {
                return null;
            }
        });

    private static async Task<Advice> UntilAsync(string tool, string state, string cause, Func<Task<string>> read)
    {
        string last = "";
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(500));
        using var limit = new CancellationTokenSource(DrillCluster.Timeout);
        while (!limit.IsCancellationRequested && await pace.WaitForNextTickAsync())
        {
            try
            {
                if (Advice.Parse(last = await read()) is var it && it.State == state && Regex.IsMatch(it.Text, cause))
                {
                    return it;
                }
            }
            catch (HttpRequestException e)
            {
                last = e.Message;
            }
        }

        throw new TimeoutException($"{tool} does not say \"{state}\" and \"{cause}\", but: {last}");
    }
}
