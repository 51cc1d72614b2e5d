using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Output;

namespace Netcd.CommandLine.Answers;

/// <summary>What a command prints, in each output format. A format that an answer does not have is an error, as in etcdctl.</summary>
internal abstract class Answer
{
    /// <summary>Whether <see cref="PrintStyle.Release"/> makes a difference. It does to how tables, fields and hexadecimal ids are written.</summary>
    public virtual bool DependsOnRelease(OutputFormat format, PrintStyle style) =>
        format is OutputFormat.Table or OutputFormat.Fields || (format == OutputFormat.Json && style.Hex);

    /// <summary>Writes it for people.</summary>
    public abstract void WriteSimple(TextOutput output, PrintStyle style);

    /// <summary>Writes it as one line of JSON.</summary>
    public virtual void WriteJson(TextOutput output, PrintStyle style) => throw Unsupported("json");

    /// <summary>Writes it as one line per field.</summary>
    public virtual void WriteFields(TextOutput output, PrintStyle style) => throw Unsupported("fields");

    /// <summary>Writes the bytes of the response.</summary>
    public virtual void WriteProtobuf(TextOutput output) => throw Unsupported("protobuf");

    /// <summary>Draws it.</summary>
    public virtual void WriteTable(TextOutput output, PrintStyle style) => throw Unsupported("table");

    private static CommandException Unsupported(string format) => new(ExitCode.BadFeature, format + " not supported as output format");
}
