using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Flags;
using Netcd.CommandLine.Output;
using Netcd.Core.Membership;

namespace Netcd.CommandLine.Answers;

/// <summary>Prints answers in the format that was asked for.</summary>
/// <param name="output">Standard output.</param>
/// <param name="format">The format.</param>
/// <param name="style">Details of it.</param>
internal sealed class Printer(TextOutput output, OutputFormat format, PrintStyle style)
{
    /// <summary>The format.</summary>
    public OutputFormat Format => format;

    /// <summary>The printer that the flags ask for.</summary>
    /// <exception cref="CommandException">The format is unknown.</exception>
    public static Printer From(ToolContext context, FlagValues flags)
    {
        OutputFormat format = flags.Text(OutputFlags.WriteOut.Name) switch
        {
            "simple" => OutputFormat.Simple,
            "json" => OutputFormat.Json,
            "fields" => OutputFormat.Fields,
            "protobuf" => OutputFormat.Protobuf,
            "table" => OutputFormat.Table,
            _ => throw new CommandException(ExitCode.BadFeature, "unsupported output format"),
        };
        return new Printer(context.Out, format, new PrintStyle(flags.Find(OutputFlags.Hex.Name) is { Name: var hex } && flags.Bool(hex), false, EmulatedRelease.OrNewest(context, flags)));
    }

    /// <summary>The same printer, but without keys.</summary>
    public Printer WithValuesOnly() => new(output, format, style with { ValuesOnly = true });

    /// <summary>The same printer, with the output of another release.</summary>
    public Printer For(EtcdRelease release) => new(output, format, style with { Release = release });

    /// <summary>Whether an answer looks different for another release.</summary>
    public bool DependsOnRelease(Answer answer) => answer.DependsOnRelease(format, style);

    /// <summary>Prints an answer and flushes.</summary>
    /// <exception cref="CommandException">The answer has no such form.</exception>
    public void Print(Answer answer)
    {
        switch (format)
        {
            case OutputFormat.Simple: answer.WriteSimple(output, style); break;
            case OutputFormat.Json: answer.WriteJson(output, style); break;
            case OutputFormat.Fields: answer.WriteFields(output, style); break;
            case OutputFormat.Protobuf: answer.WriteProtobuf(output); break;
            case OutputFormat.Table: answer.WriteTable(output, style); break;
        }

        output.Flush();
    }
}
