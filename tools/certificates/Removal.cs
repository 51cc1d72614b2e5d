using Netcd.Server.Tests.Tls.Chains;

// remove_checks.py compiles this with a copy of the verifier in which every check calls Checks.Holds.
string[] checks = File.ReadAllLines(args[0]);
HashSet<int> unnoticed = [.. Enumerable.Range(0, checks.Length)];
int chains = 0;
foreach (string line in File.ReadLines(args[1]).TakeWhile(_ => unnoticed.Count > 0))
{
    chains++;
    ChainCase chain = ChainCase.FromLine(line);
    bool isValidInGo = line.Split(' ')[4] == ChainCase.Valid;
    Checks.Failed.Clear();
    if (IsValid(chain, removed: -1) != isValidInGo)
    {
        Console.Error.WriteLine($"The complete verifier disagrees with Go about chain {chains} of {args[1]}.");
        return 2;
    }

    // Only the removal of a check that this chain fails can change its verdict.
    foreach (int check in Checks.Failed.Intersect(unnoticed).ToList())
    {
        if (IsValid(chain, check) != isValidInGo)
        {
            unnoticed.Remove(check);
        }
    }
}

foreach (int check in unnoticed.Order())
{
    Console.WriteLine($"Not noticed: {checks[check]}");
}

Console.WriteLine($"{checks.Length - unnoticed.Count} of {checks.Length} removed checks noticed in {chains} chains");
return unnoticed.Count == 0 ? 0 : 1;

// An exception would fail the comparison too.
static bool? IsValid(ChainCase chain, int removed)
{
    Checks.Removed = removed;
    try
    {
        return chain.Verdict() == ChainCase.Valid;
    }
    catch (Exception e) when (e is ArgumentException or InvalidOperationException or IndexOutOfRangeException)
    {
        return null;
    }
}

internal static class Checks
{
    public static int Removed { get; set; }

    public static HashSet<int> Failed { get; } = [];

    public static bool Holds(int check, bool condition)
    {
        if (!condition)
        {
            Failed.Add(check);
        }

        return condition || check == Removed;
    }
}
