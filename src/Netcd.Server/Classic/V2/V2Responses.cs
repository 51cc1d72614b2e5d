using Netcd.Core.State.V2;
using Netcd.Rpc.Http;
using Netcd.Server.Http;

namespace Netcd.Server.Classic.V2;

/// <summary>Answers that several v2 handlers give.</summary>
internal static class V2Responses
{
    /// <summary>An error of the key API; its index is a header too.</summary>
    public static ValueTask Error(HttpExchange exchange, V2Error error)
    {
        V2Headers.SetIndex(exchange, error.Index);
        JsonResponse answer = JsonResponse.Begin();
        error.WriteTo(answer.Json);
        return answer.Line().SendAsync(exchange, error.HttpStatus);
    }

    /// <summary>An error of the other APIs: <c>{"message":…}</c>.</summary>
    public static ValueTask Message(HttpExchange exchange, int status, string message)
    {
        JsonResponse answer = JsonResponse.Begin();
        answer.Json.BeginObject();
        answer.Json.Name("message"u8);
        answer.Json.String(message);
        answer.Json.EndObject();
        return answer.SendAsync(exchange, status);
    }

    /// <summary>401 of the other APIs.</summary>
    public static ValueTask NoCredentials(HttpExchange exchange) => Message(exchange, 401, "Insufficient credentials");

    /// <summary>A plain text without media type of its own, as Go guesses it.</summary>
    public static ValueTask Text(HttpExchange exchange, string text) => exchange.WriteAsync(200, PlainResponses.Text, text);
}
