using Mono.Cecil;
using Netcd.Stress.Probes;

namespace Netcd.Stress.Rewriting;

/// <summary>Classifies the types and methods that matter to threads.</summary>
internal static class KnownCalls
{
    private static readonly string[] PlainCollections =
    [
        "ArrayBufferWriter`1", "Dictionary`2", "HashSet`1", "LinkedList`1", "List`1", "OrderedDictionary`2",
        "PriorityQueue`2", "Queue`1", "SortedDictionary`2", "SortedList`2", "SortedSet`1", "Stack`1",
    ];

    private static readonly string[] ChangingPrefixes =
    [
        "Add", "Advance", "Clear", "Dequeue", "Enqueue", "EnsureCapacity", "ExceptWith", "GetMemory", "GetSpan",
        "Insert", "IntersectWith", "Pop", "Push", "Remove", "Reset", "Reverse", "set_", "Sort", "SymmetricExceptWith",
        "Trim", "TryAdd", "TryDequeue", "TryPop", "UnionWith",
    ];

    private static readonly string[] Signals =
    [
        "CancellationTokenSource", "ChannelReader`1", "ChannelWriter`1", "ITimer", "ManualResetEventSlim",
        "SemaphoreSlim", "TaskCompletionSource", "TaskCompletionSource`1",
    ];

    /// <summary>Whether this is one of .NET's collections that are not thread-safe.</summary>
    public static bool IsPlainCollection(TypeReference type) =>
        type is GenericInstanceType { Namespace: "System.Collections.Generic" or "System.Buffers" }
        && PlainCollections.Contains(type.Name);

    /// <summary>Whether a method of a collection changes it.</summary>
    public static bool Changes(MethodReference method) =>
        ChangingPrefixes.Any(prefix => method.Name.StartsWith(prefix, StringComparison.Ordinal));

    /// <summary>Whether the method waits until a file is on disk.</summary>
    public static bool IsSync(MethodReference method) =>
        method is { DeclaringType.Name: "IDiskFile", Name: "Sync" or "SyncData" };

    /// <summary>Returns the method's name if it belongs to a lock, and otherwise null.</summary>
    public static string? LockOperationOf(MethodReference method) =>
        method.DeclaringType.FullName is "System.Threading.Lock" or "System.Threading.Lock/Scope"
            or "System.Threading.Monitor" ? method.Name : null;

    /// <summary>Returns null unless threads should pause around calls of the method.</summary>
    public static Ordering? OrderingOf(MethodReference method) => (method.DeclaringType, method.Name) switch
    {
        (_, ".ctor") => null,
        ({ FullName: "System.Threading.Volatile" }, "Read") => Ordering.Read,
        ({ FullName: "System.Threading.Volatile" }, "Write") => Ordering.Write,
        ({ Name: "Interlocked" or "ImmutableInterlocked" }, _) => Ordering.Fence,
        ({ Namespace: "System.Collections.Concurrent" }, "TryDequeue") => Ordering.Fence,
        ({ Namespace: "System.Collections.Concurrent" }, _) => Ordering.None,
        (_, "Enter" or "EnterScope" or "TryEnter") when LockOperationOf(method) is not null => Ordering.Fence,
        (_, "Exit" or "Dispose") when LockOperationOf(method) is not null => Ordering.None,
        var (type, _) when Signals.Contains(type.Name) => Ordering.None,
        var (_, name) when name.StartsWith("add_", StringComparison.Ordinal) => Ordering.Subscription,
        _ => null,
    };
}
