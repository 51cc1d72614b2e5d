using Mono.Cecil;
using Mono.Cecil.Cil;
using Mono.Cecil.Rocks;
using Netcd.Stress.Probes;

namespace Netcd.Stress.Rewriting;

/// <summary>Collects the code to insert into one method, which is unchanged until <see cref="Apply"/>.</summary>
internal sealed class MethodEditor(MethodDefinition method)
{
    private readonly Dictionary<Instruction, (List<Instruction> Before, List<Instruction> After)> _insertions = [];

    public MethodDefinition Method => method;

    /// <summary>Returns code that calls a probe with constant arguments.</summary>
    public Instruction[] Call(string probe, params int[] arguments) =>
    [
        .. arguments.Select(static argument => Instruction.Create(OpCodes.Ldc_I4, argument)),
        Instruction.Create(OpCodes.Call, method.Module.ImportReference(typeof(Probe).GetMethod(probe))),
    ];

    /// <summary>Like <see cref="Call"/>, but the first argument is a copy of the top of the stack.</summary>
    public Instruction[] CallWithTop(string probe, params int[] arguments) =>
        [Instruction.Create(OpCodes.Dup), .. Call(probe, arguments)];

    /// <summary>Inserts code before an instruction and its prefix. Jumps to it run that code too.</summary>
    public void Before(Instruction instruction, params Instruction[] code) =>
        At(instruction.Previous?.OpCode.OpCodeType == OpCodeType.Prefix ? instruction.Previous : instruction)
            .Before.AddRange(code);

    public void After(Instruction instruction, Instruction[] code) => At(instruction).After.AddRange(code);

    /// <summary>Inserts code before a call, where the call's first operand is on top of the stack.</summary>
    public void BeforeWithFirstOperand(Instruction call, Instruction[] code)
    {
        var callee = (MethodReference)call.Operand;
        VariableDefinition[] others =
        [
            .. callee.Parameters.Skip(callee.HasThis ? 0 : 1)
                .Select(parameter => new VariableDefinition(Close(parameter.ParameterType, callee))),
        ];
        Array.ForEach(others, method.Body.Variables.Add);
        Before(call, [.. Enumerable.Reverse(others).Select(static other => Instruction.Create(OpCodes.Stloc, other))]);
        Before(call, code);
        Before(call, [.. others.Select(static other => Instruction.Create(OpCodes.Ldloc, other))]);
    }

    /// <summary>Finds the source of an instruction. The file is empty for generated code.</summary>
    public Site SiteOf(Instruction instruction, string operation)
    {
        TypeDefinition type = method.DeclaringType;
        while (type.DeclaringType is { } outer)
        {
            type = outer;
        }

        SequencePoint? point = method.DebugInformation.SequencePoints
            .LastOrDefault(point => !point.IsHidden && point.Offset <= instruction.Offset);
        string path = point?.Document.Url ?? "";
        string file = path[(path.LastIndexOf("/src/", StringComparison.Ordinal) + 1)..];
        return new Site(type.FullName, file, point?.StartLine ?? 0, operation);
    }

    public bool IsInLockStatement(Instruction instruction) => method.Body.ExceptionHandlers.Any(handler =>
        handler.HandlerType == ExceptionHandlerType.Finally
        && handler.TryStart.Offset <= instruction.Offset && instruction.Offset < handler.TryEnd.Offset
        && method.Body.Instructions.SkipWhile(it => it != handler.HandlerStart)
            .TakeWhile(it => it != handler.HandlerEnd)
            .Any(static it => it.Operand is MethodReference callee && KnownCalls.LockOperationOf(callee) is not null));

    public void Apply()
    {
        if (_insertions.Count == 0)
        {
            return;
        }

        // Short jumps may no longer reach their targets.
        method.Body.SimplifyMacros();
        ILProcessor processor = method.Body.GetILProcessor();
        foreach ((Instruction target, (List<Instruction> before, List<Instruction> after)) in _insertions)
        {
            if (before.Count > 0)
            {
                // Jumps and handlers refer to the old instruction, so it stays in front as a no-op.
                before.Add(Instruction.Create(OpCodes.Nop));
                (before[^1].OpCode, before[^1].Operand) = (target.OpCode, target.Operand);
                (target.OpCode, target.Operand) = (OpCodes.Nop, null);
            }

            Instruction last = target;
            foreach (Instruction next in before.Concat(after))
            {
                processor.InsertAfter(last, next);
                last = next;
            }
        }

        method.Body.OptimizeMacros();
    }

    /// <summary>Replaces the type parameters in the type of a parameter with the arguments of the call.</summary>
    private static TypeReference Close(TypeReference type, MethodReference callee) => type switch
    {
        GenericParameter { Type: GenericParameterType.Method } open =>
            ((IGenericInstance)callee).GenericArguments[open.Position],
        GenericParameter open => ((IGenericInstance)callee.DeclaringType).GenericArguments[open.Position],
        GenericInstanceType generic =>
            generic.ElementType.MakeGenericInstanceType([.. generic.GenericArguments.Select(it => Close(it, callee))]),
        ByReferenceType reference => Close(reference.ElementType, callee).MakeByReferenceType(),
        ArrayType array => Close(array.ElementType, callee).MakeArrayType(),
        _ => type,
    };

    private (List<Instruction> Before, List<Instruction> After) At(Instruction instruction)
    {
        _insertions.TryAdd(instruction, ([], []));
        return _insertions[instruction];
    }
}
