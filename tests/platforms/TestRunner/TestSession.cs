using Xunit;
using Xunit.Abstractions;

namespace TestRunner;

/// <summary>Holds the options of an xUnit run, receives its messages and prints its failures.</summary>
internal sealed class TestSession
    : LongLivedMarshalByRefObject, IMessageSink, ITestFrameworkDiscoveryOptions, ITestFrameworkExecutionOptions
{
    private readonly Dictionary<string, object?> _options = [];
    private readonly List<ITestCase> _tests = [];

    public TaskCompletionSource<List<ITestCase>> Discovered { get; } =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    public TaskCompletionSource<ITestAssemblyFinished> Finished { get; } =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    public bool HasFailed { get; private set; }

    public TValue GetValue<TValue>(string name) => _options.GetValueOrDefault(name) is TValue value ? value : default!;

    public void SetValue<TValue>(string name, TValue value) => _options[name] = value;

    public bool OnMessage(IMessageSinkMessage message)
    {
        switch (message)
        {
            case ITestCaseDiscoveryMessage found:
                _tests.Add(found.TestCase);
                break;
            case IDiscoveryCompleteMessage:
                Discovered.SetResult(_tests);
                break;
            case ITestAssemblyFinished result:
                Finished.SetResult(result);
                break;
            case ITestClassStarting or ITestClassFinished:
                // These lines show where a run hung or crashed.
                Console.WriteLine($"{message.GetType().Name} {((ITestClassMessage)message).TestClass.Class.Name}");
                break;
            case IFailureInformation failure:
                HasFailed = true;
                Console.WriteLine($"FAILED {(message as ITestMessage)?.Test.DisplayName ?? message.GetType().Name}");
                Console.WriteLine(string.Join('\n', [.. failure.Messages, .. failure.StackTraces]));
                break;
        }

        return true;
    }
}
