// Runs the tests of one assembly on a platform that has no SDK: TestRunner ASSEMBLY [EXCLUSIONS]
// Each line of the file EXCLUSIONS is a part of the name of tests to leave out.
using System.Reflection;
using System.Runtime.Loader;
using TestRunner;
using Xunit.Abstractions;
using Xunit.Sdk;

string assembly = Path.GetFullPath(args[0]);
string directory = Path.GetDirectoryName(assembly) + Path.DirectorySeparatorChar;
string[] exclusions = [.. args.Skip(1).SelectMany(File.ReadLines).Where(static line => line is [not '#', ..])];
Environment.CurrentDirectory = directory;
AppContext.SetData("APP_CONTEXT_BASE_DIRECTORY", directory);
AssemblyLoadContext.Default.Resolving += (context, name) =>
    $"{directory}{name.Name}.dll" is var path && File.Exists(path) ? context.LoadFromAssemblyPath(path) : null;

Assembly tests = AssemblyLoadContext.Default.LoadFromAssemblyPath(assembly);
var session = new TestSession();
var framework = new XunitTestFramework(new NullMessageSink());
framework.GetDiscoverer(Reflector.Wrap(tests)).Find(includeSourceInformation: false, session, session);

// Only the extended tests have a suite.
IEnumerable<ITestCase> selected = (await session.Discovered.Task)
    .Where(test => !test.Traits.ContainsKey("Suite") && !exclusions.Any(test.DisplayName.Contains));
framework.GetExecutor(tests.GetName()).RunTests(selected, session, session);

ITestAssemblyFinished result = await session.Finished.Task;
Console.WriteLine(
    $"{Path.GetFileName(assembly)}: {result.TestsRun} tests, {result.TestsFailed} failed, "
    + $"{result.TestsSkipped} skipped");
Environment.Exit(result.TestsRun > 0 && !session.HasFailed ? 0 : 1);
