using Netcd.Fuzz;
using SharpFuzz;

switch (args)
{
    case ["list"]:
        Console.WriteLine(string.Join('\n', FuzzTarget.All.Keys));
        return 0;
    case ["instrument", var directory]:
        Instrument(directory);
        return 0;
    case ["seed", var name, var directory] when FuzzTarget.All.TryGetValue(name, out var create):
        WriteSeeds(create(), directory);
        return 0;
    case ["fuzz", var name] when FuzzTarget.All.TryGetValue(name, out var create):
        Fuzz(create);
        return 0;
    case ["replay", var name, _, ..] when FuzzTarget.All.TryGetValue(name, out var create):
        return Replay(create(), args[2..]);
    case ["minimize", var name, var from, var to] when FuzzTarget.All.TryGetValue(name, out var create):
        if (Minimizer.Minimize(create(), File.ReadAllBytes(from)) is not { } smaller)
        {
            Console.Error.WriteLine($"{from} does not fail in the target {name}, so there is nothing to minimize.");
            return 1;
        }

        File.WriteAllBytes(to, smaller);
        return 0;
    default:
        Console.Error.WriteLine($"""
            Runs netcd's fuzz targets. To start fuzzing, use scripts/fuzz.sh.

              replay TARGET FILE...   runs inputs, prints each finding, and exits with status 1 if there is one
              minimize TARGET IN OUT  writes a smaller input that throws the same exception
              list                    prints the names of the targets
              seed TARGET DIRECTORY   writes DIRECTORY/seeds and DIRECTORY/dictionary
              instrument DIRECTORY    adds coverage counters to a copy of this program
              fuzz TARGET             runs the inputs that afl-fuzz sends

            Targets: {string.Join(' ', FuzzTarget.All.Keys)}
            """);
        return 2;
}

static void Instrument(string directory)
{
    // Branches in checksums, the in-memory disk and generated messages say nothing about a parser.
    static bool IsWanted(string type) => type.StartsWith("Netcd.Protocol.", StringComparison.Ordinal)
        ? type.Contains(".Codec.")
        : !type.Contains(".Checksums.") && !type.Contains(".Disk.Memory.");

    string[] parts = ["Backup", "Core", "Primitives", "Protocol", "Raft", "Rpc", "Rpc.Server", "Server", "Storage"];
    foreach (string part in parts)
    {
        Fuzzer.Instrument(Path.Combine(directory, $"Netcd.{part}.dll"), IsWanted, Options.Value);
    }
}

static void WriteSeeds(FuzzTarget target, string directory)
{
    string seeds = Directory.CreateDirectory(Path.Combine(directory, "seeds")).FullName;
    foreach ((int index, byte[] seed) in target.Seeds().Index())
    {
        File.WriteAllBytes(Path.Combine(seeds, $"{index}"), seed);
    }

    File.WriteAllLines(
        Path.Combine(directory, "dictionary"),
        target.Words.Distinct().Select(word => $"\"{string.Concat(word.Select(c => $"\\x{(int)c:x2}"))}\""));
}

static void Fuzz(Func<FuzzTarget> create)
{
    // Instrumented code can run only inside the callback. A child process runs that, so a stack overflow or a hang
    // ends one input instead of the whole run.
    var target = new Lazy<FuzzTarget>(create);
    using var watchdog = new Watchdog();
    Fuzzer.OutOfProcess.Run(stream =>
    {
        using var input = new MemoryStream();
        stream.CopyTo(input);

        // SharpFuzz can read the first input before AFL++ has written it, and AFL++ exits if that covers no code.
        watchdog.Run(target.Value, input.Length == 0 ? [0] : input.ToArray());
    });
}

static int Replay(FuzzTarget target, string[] files)
{
    using var watchdog = new Watchdog();
    int status = 0;
    foreach (string file in files)
    {
        try
        {
            Console.WriteLine($"{file}: {(watchdog.Run(target, File.ReadAllBytes(file)) ? "accepted" : "rejected")}");
        }
        catch (Exception e)
        {
            Console.Error.WriteLine($"{file}: {e}");
            status = 1;
        }
    }

    return status;
}
