using Mono.Cecil;
using Mono.Cecil.Cil;
using Netcd.Stress.Probes;

namespace Netcd.Stress.Rewriting;

/// <summary>Decides which probes each instruction of the product gets, and numbers the sites.</summary>
internal sealed class Rewriter
{
    private const string LoopType = "Netcd.Server.World.LoopActivity";

    // The first assembly is generated code, and the others are not part of the product.
    private static readonly string[] Unchanged =
        ["Netcd.Protocol", "Netcd.Processes", "Netcd.Stress", "Netcd.TestSupport"];

    // Pauses in other code would only take time from the components that the scenarios test.
    private static readonly string[] ScenarioSources =
        ["src/Netcd.Core/", "src/Netcd.Server/World/", "src/Netcd.CommandLine/Offline/ToolWorld.cs"];

    private readonly ProgramMap _map = new();
    private readonly Dictionary<string, int> _fields = [];
    private readonly HashSet<string> _loopProbes = [];

    /// <summary>Rewrites the product's assemblies in a directory.</summary>
    public static ProgramMap Rewrite(string directory)
    {
        using var resolver = new DefaultAssemblyResolver();
        resolver.AddSearchDirectory(AppContext.BaseDirectory);
        var rewriter = new Rewriter();
        foreach (string path in Directory.GetFiles(directory, "*.dll").Where(IsProduct).Order(StringComparer.Ordinal))
        {
            var reading = new ReaderParameters { InMemory = true, ReadSymbols = true, AssemblyResolver = resolver };
            using var module = ModuleDefinition.ReadModule(path, reading);
            foreach (MethodDefinition method in module.GetTypes().SelectMany(static type => type.Methods))
            {
                rewriter.Rewrite(method);
            }

            module.Write(path, new WriterParameters { WriteSymbols = true });
        }

        if (rewriter._loopProbes.Count != 2)
        {
            throw new InvalidOperationException(
                $"{LoopType} no longer invokes turns in Run, or has no method OnEnded. Update {nameof(Rewriter)}.");
        }

        return rewriter._map.Pauses.Count < Board.MaxSites
            ? rewriter._map
            : throw new InvalidOperationException($"There are too many pause sites. Raise {nameof(Board.MaxSites)}.");
    }

    private static bool IsProduct(string path) =>
        Path.GetFileNameWithoutExtension(path) is var name
        && (name == "etcd" || (name.StartsWith("Netcd.", StringComparison.Ordinal) && !Unchanged.Contains(name)));

    private void Rewrite(MethodDefinition method)
    {
        if (!method.HasBody)
        {
            return;
        }

        var editor = new MethodEditor(method);
        if (method is { Name: "OnEnded", DeclaringType.FullName: LoopType })
        {
            editor.Before(method.Body.Instructions[0], Instruction.Create(OpCodes.Ldarg_0));
            editor.Before(method.Body.Instructions[0], editor.Call(nameof(Probe.EndLoop)));
            _loopProbes.Add(nameof(Probe.EndLoop));
        }

        foreach (Instruction instruction in method.Body.Instructions)
        {
            if (instruction.Operand is FieldReference field)
            {
                RewriteAccess(editor, instruction, field);
            }
            else if (instruction is { OpCode.Code: Code.Call or Code.Callvirt, Operand: MethodReference callee }
                && instruction.Previous?.OpCode.OpCodeType != OpCodeType.Prefix)
            {
                RewriteCall(editor, instruction, callee);
            }
        }

        editor.Apply();
    }

    private void RewriteAccess(MethodEditor editor, Instruction access, FieldReference field)
    {
        if (access.Previous?.OpCode.Code == Code.Volatile)
        {
            AddPause(editor, access, field.Name, Ordering.None);
        }

        // The fields of generated types are the locals of async methods and lambdas.
        if (access.OpCode.Code is not (Code.Ldfld or Code.Ldsfld)
            || field.DeclaringType.Name.StartsWith('<')
            || !KnownCalls.IsPlainCollection(field.FieldType))
        {
            return;
        }

        int number = NumberOf(field);
        _map.Fields[number].IsAlwaysLocked &= editor.IsInLockStatement(access);
        editor.After(access, editor.CallWithTop(nameof(Probe.Load), number));

        // A collection that is passed on, for example to LINQ, is read. One that is only stored or tested is not.
        if (access.Next.OpCode is { FlowControl: FlowControl.Next or FlowControl.Call, Code: not Code.Dup } next
            && !next.Name.StartsWith("st", StringComparison.Ordinal))
        {
            editor.After(access, Touch(editor, access, "a read", changes: false));
        }
    }

    private void RewriteCall(MethodEditor editor, Instruction call, MethodReference callee)
    {
        if (callee.HasThis && callee.Name != ".ctor" && KnownCalls.IsPlainCollection(callee.DeclaringType))
        {
            editor.BeforeWithFirstOperand(call, Touch(editor, call, callee.Name, KnownCalls.Changes(callee)));
        }
        else if (KnownCalls.OrderingOf(callee) is { } ordering)
        {
            AddPause(editor, call, callee.Name, ordering);
            AddLockProbes(editor, call, callee);
        }
        else if (KnownCalls.IsSync(callee))
        {
            editor.Before(call, editor.Call(nameof(Probe.BeforeSync)));
        }
        else if (callee.Name == "Invoke" && editor.Method is { Name: "Run", DeclaringType.FullName: LoopType })
        {
            editor.Before(call, Instruction.Create(OpCodes.Ldarg_0));
            (call.OpCode, call.Operand) = (OpCodes.Call, editor.Call(nameof(Probe.RunTurn))[0].Operand);
            _loopProbes.Add(nameof(Probe.RunTurn));
        }
    }

    private static void AddLockProbes(MethodEditor editor, Instruction call, MethodReference callee)
    {
        switch (KnownCalls.LockOperationOf(callee))
        {
            case "EnterScope":
                editor.BeforeWithFirstOperand(call, editor.CallWithTop(nameof(Probe.EnterScope)));
                break;
            case "TryEnter" when callee.ReturnType.MetadataType == MetadataType.Boolean:
                editor.BeforeWithFirstOperand(call, editor.CallWithTop(nameof(Probe.Enter)));
                editor.After(call, editor.CallWithTop(nameof(Probe.AfterTryEnter)));
                break;
            case "Enter":
                editor.BeforeWithFirstOperand(call, editor.CallWithTop(nameof(Probe.Enter)));
                break;
            case "Exit":
                editor.BeforeWithFirstOperand(call, editor.CallWithTop(nameof(Probe.Exit)));
                break;
            case "Dispose":
                editor.Before(call, editor.Call(nameof(Probe.ExitScope)));
                break;
        }
    }

    private void AddPause(MethodEditor editor, Instruction instruction, string operation, Ordering ordering)
    {
        // The accessors of events have no source, but their callers get a site.
        if (editor.SiteOf(instruction, operation) is not { File.Length: > 0 } site)
        {
            return;
        }

        if (!_map.Files.Contains(site.File))
        {
            _map.Files.Add(site.File);
        }

        bool isInScenarios = ScenarioSources.Any(source => site.File.StartsWith(source, StringComparison.Ordinal));
        int[] arguments =
            [_map.Pauses.Count, _map.Files.IndexOf(site.File), (int)(isInScenarios ? ordering : Ordering.Ignored)];
        _map.Pauses.Add(site);
        editor.Before(instruction, editor.Call(nameof(Probe.Before), arguments));
        editor.After(instruction, editor.Call(nameof(Probe.After), arguments));
    }

    private Instruction[] Touch(MethodEditor editor, Instruction instruction, string operation, bool changes)
    {
        _map.Touches.Add(editor.SiteOf(instruction, operation));
        return editor.CallWithTop(nameof(Probe.Touch), _map.Touches.Count - 1, changes ? 1 : 0);
    }

    private int NumberOf(FieldReference field)
    {
        // The compiler calls the field of a property <Name>k__BackingField, and that of a parameter <name>P.
        string name = field.DeclaringType.GetElementType().FullName.Replace('/', '.')
            + "." + field.Name.TrimStart('<').Split('>')[0];
        if (_fields.TryAdd(name, _map.Fields.Count))
        {
            _map.Fields.Add(new CollectionField(name) { IsAlwaysLocked = field.Resolve().IsInitOnly });
        }

        return _fields[name];
    }
}
