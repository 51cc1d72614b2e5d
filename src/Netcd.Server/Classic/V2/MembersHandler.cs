using System.Text.Json;
using Netcd.Core.Api;
using Netcd.Core.State.Membership;
using Netcd.Core.State.V2;
using Netcd.Protocol.Errors;
using Netcd.Rpc.Http;
using Netcd.Server.Http;

namespace Netcd.Server.Classic.V2;

/// <summary><c>/v2/members</c>.</summary>
internal sealed class MembersHandler(ClusterApi cluster, V2Access access) : IPathHandler
{
    /// <summary>A member receives all v3 keys, so only a v3 root user may choose the members.</summary>
    public const string NeedsV3Root =
        "Insufficient credentials: v3 authentication is enabled, so change members with `etcdctl --user root member`";

    private const string Prefix = "/v2/members";

    private readonly string _clusterId = MemberIds.ToText(cluster.ClusterId);

    /// <inheritdoc/>
    public ValueTask HandleAsync(HttpExchange exchange, string path, ReadOnlyMemory<char> query)
    {
        if (exchange.Method is not ("GET" or "POST" or "DELETE" or "PUT"))
        {
            return PlainResponses.MethodNotAllowed(exchange, "GET,POST,DELETE,PUT");
        }

        if (!access.MayChange(exchange))
        {
            return V2Responses.NoCredentials(exchange);
        }

        if (exchange.Method != "GET" && access.HasV3Users)
        {
            return V2Responses.Message(exchange, 401, NeedsV3Root);
        }

        exchange.ResponseHeaders[V2Headers.ClusterId] = _clusterId;
        string rest = path[Prefix.Length..].Trim('/');
        return exchange.Method switch
        {
            "GET" => Read(exchange, rest),
            "POST" => AddAsync(exchange),
            _ => ChangeAsync(exchange, rest),
        };
    }

    private async ValueTask AddAsync(HttpExchange exchange)
    {
        if (await ReadUrlsAsync(exchange) is not { } urls)
        {
            return;
        }

        (EtcdError error, _) = await cluster.ProposeAdditionAsync(urls, isLearner: false, out Member? added);
        if (error != EtcdError.None || added is null)
        {
            await Fail(exchange, error, 0);
            return;
        }

        JsonResponse answer = JsonResponse.Begin();
        Write(answer.Json, added);
        await answer.Line().SendAsync(exchange, 201);
    }

    private async ValueTask ChangeAsync(HttpExchange exchange, string text)
    {
        if (text.Length == 0)
        {
            await PlainResponses.Error(exchange, 405, "Method Not Allowed");
            return;
        }

        if (!MemberIds.TryParse(text, out ulong id))
        {
            await V2Responses.Message(exchange, 404, $"No such member: {text}");
            return;
        }

        EtcdError error;
        if (exchange.Method == "DELETE")
        {
            (error, _) = await cluster.ProposeRemovalAsync(id);
        }
        else if (await ReadUrlsAsync(exchange) is { } urls)
        {
            (error, _) = await cluster.ProposeUpdateAsync(id, urls);
        }
        else
        {
            return;
        }

        if (error != EtcdError.None)
        {
            await Fail(exchange, error, id);
            return;
        }

        exchange.StatusCode = 204;
    }

    private ValueTask Fail(HttpExchange exchange, EtcdError error, ulong id) => error switch
    {
        EtcdError.MemberExists => V2Responses.Message(exchange, 409, "membership: ID exists"),
        EtcdError.PeerUrlExists => V2Responses.Message(exchange, 409, "membership: peerURL exists"),
        EtcdError.MemberNotFound when exchange.Method == "DELETE" && cluster.Membership.IsRemoved(id) =>
            V2Responses.Message(exchange, 410, $"Member permanently removed: {MemberIds.ToText(id)}"),
        EtcdError.MemberNotFound => V2Responses.Message(exchange, 404, $"No such member: {MemberIds.ToText(id)}"),
        _ => V2Responses.Message(exchange, 500, "Internal Server Error"),
    };

    /// <summary>The peer URLs of a request; null after the answer that refuses them.</summary>
    private static async ValueTask<string[]?> ReadUrlsAsync(HttpExchange exchange)
    {
        string type = exchange.RequestHeaders.ContentType.ToString();
        int end = type.IndexOf(';', StringComparison.Ordinal);
        type = end < 0 ? type : type[..end].ToLowerInvariant().Trim();
        if (type != "application/json")
        {
            await V2Responses.Message(exchange, 415, $"Bad Content-Type {type}, accept application/json");
            return null;
        }

        if (!TryReadUrls(await exchange.ReadBodyAsync(), out List<string> given, out string problem)
            || !MemberUrls.TryParseAll(given, out string[] urls, out problem))
        {
            await V2Responses.Message(exchange, 400, problem);
            return null;
        }

        return urls;
    }

    private static bool TryReadUrls(byte[] body, out List<string> urls, out string problem)
    {
        urls = [];
        problem = "unexpected end of JSON input";
        if (body.AsSpan().Trim(" \t\r\n"u8).IsEmpty)
        {
            return false;
        }

        try
        {
            using var json = JsonDocument.Parse(body);
            problem = "json: cannot unmarshal the request into peerURLs";
            foreach (JsonProperty field in json.RootElement.EnumerateObject())
            {
                if (field.Name.Equals("peerURLs", StringComparison.OrdinalIgnoreCase) && field.Value.ValueKind != JsonValueKind.Null)
                {
                    urls = [.. field.Value.EnumerateArray().Select(static url => url.GetString() ?? "")];
                }
            }

            return true;
        }
        catch (JsonException e)
        {
            problem = $"invalid character at offset {e.BytePositionInLine} of line {e.LineNumber}";
        }
        catch (InvalidOperationException)
        {
            // A value of another type than the field's; the text says so.
        }

        return false;
    }

    private ValueTask Read(HttpExchange exchange, string rest)
    {
        switch (rest)
        {
            case "":
                JsonResponse all = JsonResponse.Begin();
                all.Json.BeginObject();
                all.Json.Name("members"u8);
                all.Json.BeginArray();
                foreach (Member known in cluster.Membership.Members)
                {
                    Write(all.Json, known);
                }

                all.Json.EndArray();
                all.Json.EndObject();
                return all.Line().SendAsync(exchange, 200);
            case "leader":
                if (cluster.Leader is not { } leader)
                {
                    return V2Responses.Message(exchange, 503, "During election");
                }

                JsonResponse one = JsonResponse.Begin();
                Write(one.Json, leader);
                return one.Line().SendAsync(exchange, 200);
            default:
                return V2Responses.Message(exchange, 404, "Not found");
        }
    }

    private static void Write(GoJsonWriter json, Member known)
    {
        json.BeginObject();
        json.Name("id"u8);
        json.String(MemberIds.ToText(known.Id));
        json.Name("name"u8);
        json.String(known.Name);
        json.Name("peerURLs"u8);
        json.Strings(known.PeerUrls);
        json.Name("clientURLs"u8);
        json.Strings(known.ClientUrls);
        json.EndObject();
    }
}
