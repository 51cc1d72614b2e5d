using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Output;

namespace Netcd.Etcdctl.Access;

/// <summary>Prints the changes of <c>auth apply</c>: line by line as they are made, or as JSON at the end.</summary>
internal sealed class AuthReport
{
    private readonly ToolContext _context;
    private readonly bool _isJson;
    private readonly List<string> _changes = [];
    private bool _hasChanged;

    /// <exception cref="CommandException">The format is not supported.</exception>
    public AuthReport(ToolContext context, OutputFormat format, bool isDryRun)
    {
        (_context, _isJson, IsDryRun) = (context, format == OutputFormat.Json, isDryRun);
        if (!_isJson && format != OutputFormat.Simple)
        {
            throw new CommandException(ExitCode.BadFeature, "auth apply supports only -w simple and -w json");
        }
    }

    public bool IsDryRun { get; }

    public void Add(AuthStep step)
    {
        _hasChanged = true;
        if (step.Change is not { } change)
        {
            return;
        }

        _changes.Add(change);
        if (!_isJson)
        {
            _context.Out.Line(change);
        }

        if (_context.Out.IsTerminal)
        {
            _context.ShowProgress("");
            _context.Out.Flush();
        }
    }

    public void End(bool isComplete)
    {
        _context.ShowProgress("");
        if (_isJson)
        {
            new JsonText(_context.Out).Raw("{\"changed\":").Bool(_hasChanged).Raw(",\"dryRun\":").Bool(IsDryRun)
                .Raw(",\"isComplete\":").Bool(isComplete)
                .Raw(",\"changes\":").List(_changes, static (json, change) => json.Text(change)).Raw("}\n");
        }
        else if (isComplete)
        {
            string count = _changes.Count == 1 ? "1 change" : $"{_changes.Count} changes";
            _context.Out.Line(!_hasChanged ? "No changes." : IsDryRun ? $"Would make {count}." : $"Made {count}.");
        }
    }
}
