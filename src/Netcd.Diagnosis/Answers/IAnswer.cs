using System.Text.Json;

namespace Netcd.Diagnosis.Answers;

/// <summary>
/// An object of the console's API that writes its own properties. A serializer would make etcdctl a sixth larger, which each of its commands pays for at
/// the start.
/// </summary>
internal interface IAnswer
{
    /// <summary>Writes the properties, without the braces.</summary>
    void WriteTo(Utf8JsonWriter json);
}
