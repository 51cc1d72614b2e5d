namespace Netcd.WebConsole.Values;

/// <summary>How a field is shown.</summary>
internal enum FieldForm
{
    /// <summary>By what it looks like.</summary>
    Guessed,

    /// <summary><c>true</c> or <c>false</c>.</summary>
    Flag,

    /// <summary>A string or a number.</summary>
    Text,

    /// <summary>Bytes, as base64.</summary>
    Bytes,

    /// <summary>A time in whole seconds.</summary>
    Time,

    /// <summary>A time in microseconds.</summary>
    MicroTime,

    /// <summary>A message that stands for its only string.</summary>
    Quantity,

    /// <summary>A message that stands for its list of strings.</summary>
    Strings,

    /// <summary>A message that stands for the JSON in its only field.</summary>
    Json,

    /// <summary>A message that holds either a number or a string.</summary>
    IntOrString,

    /// <summary>A message.</summary>
    Message,

    /// <summary>A message whose fields JSON shows as part of the enclosing message.</summary>
    Inline,
}

/// <summary>How many values a field has.</summary>
internal enum FieldShape
{
    /// <summary>One value, which counts as unset if it is zero or empty.</summary>
    OmittedIfZero,

    /// <summary>One value. Zero has a meaning, as in <c>replicas: 0</c>.</summary>
    Single,

    /// <summary>A list of values.</summary>
    List,

    /// <summary>Pairs of a string and a value.</summary>
    Map,
}

/// <summary>A field of a message.</summary>
/// <param name="Name">Its name in JSON.</param>
/// <param name="Form">How its values are shown.</param>
/// <param name="Inner">The fields of a message.</param>
/// <param name="Shape">How many values it has.</param>
internal sealed record Field(
    string Name, FieldForm Form, FieldTable? Inner = null, FieldShape Shape = FieldShape.Single);

/// <summary>Fields of a message by their numbers.</summary>
internal sealed class FieldTable : Dictionary<int, Field>;
