using System.Text.Json;
using Netcd.Diagnosis.Answers;

namespace Netcd.WebConsole.Http;

/// <summary>JSON in bodies.</summary>
internal static class JsonReply
{
    /// <summary>Media type.</summary>
    public const string Type = "application/json";

    /// <summary>Answers with an object.</summary>
    public static ValueTask WriteAsync(this ConsoleExchange exchange, IAnswer answer, int status = 200) => exchange.WriteAsync(status, Type, JsonProperties.BytesOf(answer));

    /// <summary>What the body of a request says.</summary>
    /// <param name="exchange">The request.</param>
    /// <param name="limit">Most bytes to take.</param>
    /// <param name="read">Takes it out of the object.</param>
    /// <exception cref="ConsoleException">It is no such object, or too long.</exception>
    public static async ValueTask<T> ReadAsync<T>(this ConsoleExchange exchange, int limit, Func<JsonElement, T> read)
    {
        byte[] body = await exchange.ReadBodyAsync(limit) ?? throw new ConsoleException(413, "invalid", "The request is too large.", $"The limit is {limit >> 10} kB.");
        try
        {
            using var document = JsonDocument.Parse(body);
            return read(document.RootElement);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or FormatException)
        {
            throw ConsoleException.Invalid("The request body is invalid: " + e.Message, "docs/reference/console.md describes the format.");
        }
    }
}
