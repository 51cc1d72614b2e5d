using Netcd.Core.State.V2;
using Netcd.Rpc.Http;
using Netcd.Server.Classic.V2;
using Netcd.Server.Http;

namespace Netcd.Server.Classic.V1;

/// <summary>Answers of v1: JSON that calls itself plain text, always 200 when it worked.</summary>
internal static class V1Responses
{
    /// <summary>One object.</summary>
    public static ValueTask One(HttpExchange exchange, in V1Response response)
    {
        JsonResponse answer = JsonResponse.Begin();
        response.WriteTo(answer.Json);
        return answer.SendAsync(exchange, 200, PlainResponses.Text);
    }

    /// <summary>A directory.</summary>
    public static ValueTask Many(HttpExchange exchange, IEnumerable<V1Response> responses)
    {
        JsonResponse answer = JsonResponse.Begin();
        answer.Json.BeginArray();
        foreach (V1Response response in responses)
        {
            response.WriteTo(answer.Json);
        }

        answer.Json.EndArray();
        return answer.SendAsync(exchange, 200, PlainResponses.Text);
    }

    /// <summary>An error.</summary>
    public static ValueTask Error(HttpExchange exchange, V1Error error)
    {
        JsonResponse answer = JsonResponse.Begin();
        error.WriteTo(answer.Json);
        return answer.Line().SendAsync(exchange, error.HttpStatus, PlainResponses.Text);
    }

    /// <summary>401 in the words of v2.</summary>
    public static ValueTask NoCredentials(HttpExchange exchange) => Error(exchange, new V1Error(V1Error.Unauthorized, "Insufficient credentials"));

    /// <summary>405 without a body.</summary>
    public static ValueTask MethodNotAllowed(HttpExchange exchange)
    {
        exchange.StatusCode = 405;
        exchange.ResponseHeaders.ContentLength = 0;
        return ValueTask.CompletedTask;
    }

    /// <summary>The key below an endpoint, with a leading slash and without a trailing one; <c>/</c> for the root.</summary>
    public static string KeyIn(string path, string endpoint) => V2Path.Clean(path[endpoint.Length..]);

    /// <summary>Whether the first part of a key belongs to the server.</summary>
    public static bool IsReserved(string key)
    {
        string first = key.TrimStart('/').Split('/')[0];
        return first is "_etcd" or "ephemeralNodes";
    }
}
