using Netcd.Guides.Tests.Pages;
using Netcd.Guides.Tests.Shell;

namespace Netcd.Guides.Tests;

/// <summary>Somebody who has never seen etcd types what the pages say, from top to bottom.</summary>
public sealed class GuideTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    /// <summary>Answer of a cluster that has just been started to a change of its members; nothing was changed.</summary>
    private const string TooEarly = "etcdserver: unhealthy cluster";

    /// <summary>Guides without commands that can run here. Netcd.Release.Tests runs those of install.md.</summary>
    private static readonly string[] NotRunHere =
    [
        "docs/guides/production.md", "docs/guides/clients.md", "docs/guides/kubernetes.md", "docs/guides/install.md",
    ];

    private static readonly string[] WithRealEtcd = ["docs/guides/moving.md", "docs/guides/upgrade.md"];

    /// <summary>Each page, with the number of each of its examples.</summary>
    public static TheoryData<string, int> Examples
    {
        get
        {
            IEnumerable<string> pages = Directory.EnumerateFiles(Path.Join(RepositoryPaths.Root, "docs/guides"), "*.md")
                .Order(StringComparer.Ordinal).Select(static path => "docs/guides/" + Path.GetFileName(path));
            var examples = new TheoryData<string, int>();
            foreach (string page in pages.Prepend("README.md").Except(NotRunHere))
            {
                for (int number = 0; number < ExamplesOf(page).Count; number++)
                {
                    examples.Add(page, number);
                }
            }

            return examples;
        }
    }

    [ExtendedTheory]
    [MemberData(nameof(Examples))]
    public async Task A_page_works_as_typed(string page, int example)
    {
        using var shell = new GuideShell(hasRealEtcd: WithRealEtcd.Contains(page));
        await ReadAsync(page, ExamplesOf(page)[example], shell);
    }

    [ExtendedFact]
    public async Task The_Procfile_starts_three_members()
    {
        using var shell = new GuideShell();
        foreach (string line in File.ReadLines(Path.Join(RepositoryPaths.Root, "Procfile")).Where(l => l[0] != '#'))
        {
            shell.Run($"{line.Split(':', 2)[1]} 2> /dev/null &", Patience);
        }

        var health = new Step("etcdctl endpoint health --cluster 2>&1 | grep -c 'is healthy'", "3");
        await FollowAsync(shell, "Procfile", health, hasJobs: false);
    }

    private static async Task ReadAsync(string page, List<(string Place, Block Block)> blocks, GuideShell shell)
    {
        Assert.Contains(blocks, b => b.Place.StartsWith(page, StringComparison.Ordinal) && b.Block.Steps.Count > 0);
        bool hasJobs = false;
        foreach ((string place, Block block) in blocks)
        {
            if (block.Kind == "Ctrl-C")
            {
                shell.Interrupt(block.Terminal!);
            }
            else if (block.Terminal is { } terminal)
            {
                shell.Open(terminal, block.Steps[0].Command);
                await AwaitAsync(place, block.Steps[0], () => shell.Window(terminal), hasJobs);
            }
            else
            {
                foreach (Step step in block.Steps)
                {
                    hasJobs |= step.LeavesJobs;
                    await FollowAsync(shell, place, step, hasJobs);
                }
            }
        }
    }

    /// <summary>Splits a page into the examples that each start on a new machine.</summary>
    private static List<List<(string Place, Block Block)>> ExamplesOf(string page)
    {
        List<List<(string Place, Block Block)>> examples = [[]];
        foreach ((string Place, Block Block) one in BlocksOf(page))
        {
            if (one.Block.Kind == Block.NewMachine)
            {
                examples.Add([]);
            }
            else
            {
                examples[^1].Add(one);
            }
        }

        return examples;
    }

    /// <summary>What is run of a page, with what it builds on.</summary>
    private static IEnumerable<(string Place, Block Block)> BlocksOf(string page)
    {
        foreach (Block block in GuidePage.Read(File.ReadAllText(Path.Join(RepositoryPaths.Root, page))).Where(static b => b.NotRun is null))
        {
            if (block.Kind == "after")
            {
                string[] target = block.Note.Split('#');
                (string Place, Block Block)[] before = [.. BlocksOf(Path.Join(Path.GetDirectoryName(page), target[0]))];
                int last = Array.FindLastIndex(before, b => b.Block.Section == target[1]);
                Assert.True(last >= 0, $"{page}:{block.Line}: no commands under {block.Note}");
                foreach ((string Place, Block Block) one in before[..(last + 1)])
                {
                    yield return one;
                }
            }
            else
            {
                yield return ($"{page}:{block.Line}", block);
            }
        }
    }

    private static async Task FollowAsync(GuideShell shell, string place, Step step, bool hasJobs)
    {
        int code = shell.Run(step.Command, Patience);
        if (step.Output is null)
        {
            Assert.True(code == 0, $"{place}: exit code {code}\n{step.Command}\n\n{shell.Output}");
            return;
        }

        await AwaitAsync(place, step, () => shell.Output, hasJobs, again: () => step.OnlyLooks || shell.Output.Contains(TooEarly, StringComparison.Ordinal) ? shell.Run(step.Command, Patience) : 0);
    }

    /// <summary>Waits until the output is there, as jobs in the background write when they want to; <c>again</c> may give the command once more.</summary>
    private static async Task AwaitAsync(string place, Step step, Func<string> output, bool anyOrder, Func<int>? again = null)
    {
        try
        {
            await Poll.UntilAsync(place, Patience / 2, () =>
            {
                bool fits = Expectation.Fits(step.Output!, output(), anyOrder);
                _ = fits ? 0 : again?.Invoke();
                return Task.FromResult(fits);
            });
        }
        catch (TimeoutException)
        {
            Assert.Fail($"{place}: another output\n$ {step.Command}\n\nin the text:\n{step.Output}\non the terminal:\n{output()}");
        }
    }
}
