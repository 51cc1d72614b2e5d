using Netcd.Core.Api;
using Netcd.Core.State.Membership;
using Netcd.Core.State.V2;
using Netcd.Rpc.Http;
using Netcd.Server.Classic.V2.Auth;
using Netcd.Server.Http;

namespace Netcd.Server.Classic.V2;

/// <summary><c>/v2/auth</c>: users, roles and the switch.</summary>
internal sealed class AuthHandler(V2Api v2, ulong clusterId, V2Access access) : IPathHandler
{
    private const string Prefix = "/v2/auth";
    private const string AllMethods = "GET,PUT,DELETE";

    private readonly string _clusterId = MemberIds.ToText(clusterId);
    private readonly V2AuthChanges _changes = new(v2, access.Records);

    /// <inheritdoc/>
    public ValueTask HandleAsync(HttpExchange exchange, string path, ReadOnlyMemory<char> query)
    {
        string[] parts = path[Prefix.Length..].TrimEnd('/').Split('/');
        return parts switch
        {
            [_, "enable"] when !path.EndsWith('/') => EnableAsync(exchange),
            [_, "roles"] => Roles(exchange),
            [_, "users"] => Users(exchange),
            [_, "roles", var name] => RoleAsync(exchange, name),
            [_, "users", var name] => UserAsync(exchange, name),
            [_, "roles" or "users", ..] => V2Responses.Message(exchange, 400, "Invalid path"),
            _ => PlainResponses.NotFound(exchange),
        };
    }

    private async ValueTask EnableAsync(HttpExchange exchange)
    {
        if (exchange.Method is not ("GET" or "PUT" or "DELETE"))
        {
            await PlainResponses.MethodNotAllowed(exchange, AllMethods);
            return;
        }

        if (!access.MayChange(exchange))
        {
            await V2Responses.NoCredentials(exchange);
            return;
        }

        exchange.ResponseHeaders[V2Headers.ClusterId] = _clusterId;
        if (exchange.Method == "GET")
        {
            await Answer(exchange, 200, json =>
            {
                json.BeginObject();
                json.Name("enabled"u8);
                json.Boolean(access.Records.IsEnabled);
                json.EndObject();
            });
            return;
        }

        await Done(exchange, exchange.Method == "PUT" ? await _changes.EnableAsync() : await _changes.DisableAsync());
    }

    private ValueTask Roles(HttpExchange exchange) => Begin(exchange, "GET") ?? Answer(exchange, 200, json =>
    {
        json.BeginObject();
        json.Name("roles"u8);
        json.BeginArray();
        foreach (string name in access.Records.RoleNames)
        {
            WriteRole(json, name);
        }

        json.EndArray();
        json.EndObject();
    });

    private ValueTask Users(HttpExchange exchange) => Begin(exchange, "GET") ?? Answer(exchange, 200, json =>
    {
        IReadOnlyList<string> names = access.Records.UserNames;
        json.BeginObject();
        json.Name("users"u8);
        if (names.Count == 0)
        {
            json.Null();
        }
        else
        {
            json.BeginArray();
            foreach (string name in names)
            {
                WriteUser(json, access.Records.FindUser(name) ?? new V2User { Name = name });
            }

            json.EndArray();
        }

        json.EndObject();
    });

    private async ValueTask RoleAsync(HttpExchange exchange, string name)
    {
        if (Begin(exchange, AllMethods) is { } refusal)
        {
            await refusal;
            return;
        }

        switch (exchange.Method)
        {
            case "GET":
                await (access.Records.FindRole(name) is { } role
                    ? Answer(exchange, 200, json => V2AuthJson.Write(json, role))
                    : Fail(exchange, V2AuthError.Of(404, $"Role {name} does not exist.")));
                return;
            case "DELETE":
                await Done(exchange, await _changes.DeleteRoleAsync(name));
                return;
        }

        if (V2AuthJson.ReadRole(await exchange.ReadBodyAsync()) is not { } given)
        {
            await V2Responses.Message(exchange, 400, "Invalid JSON in request body.");
        }
        else if (given.Name != name)
        {
            await V2Responses.Message(exchange, 400, "Role JSON name does not match the name in the URL");
        }
        else
        {
            await PutRoleAsync(exchange, given);
        }
    }

    private async ValueTask PutRoleAsync(HttpExchange exchange, V2Role given)
    {
        if (given.Grant is null or { IsEmpty: true } && given.Revoke is null or { IsEmpty: true })
        {
            V2AuthError error = await _changes.CreateRoleAsync(given);
            await (error.IsNone ? Answer(exchange, 201, json => V2AuthJson.Write(json, given)) : Fail(exchange, error));
        }
        else if (!given.Permissions.IsEmpty)
        {
            await V2Responses.Message(exchange, 400, "Role JSON contains both permissions and grant/revoke");
        }
        else
        {
            (V2AuthError error, V2Role role) = await _changes.UpdateRoleAsync(given);
            await (error.IsNone ? Answer(exchange, 200, json => V2AuthJson.Write(json, role)) : Fail(exchange, error));
        }
    }

    private async ValueTask UserAsync(HttpExchange exchange, string name)
    {
        if (Begin(exchange, AllMethods) is { } refusal)
        {
            await refusal;
            return;
        }

        switch (exchange.Method)
        {
            case "GET":
                await GetUser(exchange, name);
                return;
            case "DELETE":
                await Done(exchange, await _changes.DeleteUserAsync(name));
                return;
        }

        if (V2AuthJson.ReadUser(await exchange.ReadBodyAsync()) is not { } given)
        {
            await V2Responses.Message(exchange, 400, "Invalid JSON in request body.");
        }
        else if (given.Name != name)
        {
            await V2Responses.Message(exchange, 400, "User JSON name does not match the name in the URL");
        }
        else
        {
            await PutUserAsync(exchange, given);
        }
    }

    private ValueTask GetUser(HttpExchange exchange, string name)
    {
        if (access.Records.FindUser(name) is not { } user)
        {
            return Fail(exchange, V2AuthError.Of(404, $"User {name} does not exist."));
        }

        return user.Roles?.FirstOrDefault(role => access.Records.FindRole(role) is null) is { } missing
            ? Fail(exchange, V2AuthError.Of(404, $"Role {missing} does not exist."))
            : Answer(exchange, 200, json => WriteUser(json, user));
    }

    private async ValueTask PutUserAsync(HttpExchange exchange, V2User given)
    {
        bool changesRoles = given.Grant.Count > 0 || given.Revoke.Count > 0;
        bool namesRoles = given.Roles is { Count: > 0 };
        if (changesRoles && namesRoles)
        {
            await V2Responses.Message(exchange, 400, "User JSON contains both roles and grant/revoke");
            return;
        }

        bool isCreated = false;
        V2AuthError error;
        V2User user;
        if (changesRoles)
        {
            (error, user) = await _changes.UpdateUserAsync(given);
        }
        else if (namesRoles)
        {
            (error, user) = await _changes.CreateUserAsync(given);
        }
        else
        {
            (error, user, isCreated) = await _changes.CreateOrUpdateUserAsync(given);
        }

        await (error.IsNone
            ? Answer(exchange, isCreated ? 201 : 200, json => V2AuthJson.Write(json, user with { Password = "" }))
            : Fail(exchange, error));
    }

    /// <summary>Checks method and credentials and sets the common header; an answer only when the request is refused.</summary>
    private ValueTask? Begin(HttpExchange exchange, string methods)
    {
        if (!methods.Split(',').Contains(exchange.Method))
        {
            return PlainResponses.MethodNotAllowed(exchange, methods);
        }

        if (!access.IsRoot(exchange))
        {
            return V2Responses.NoCredentials(exchange);
        }

        exchange.ResponseHeaders[V2Headers.ClusterId] = _clusterId;
        return null;
    }

    private void WriteRole(GoJsonWriter json, string name) =>
        V2AuthJson.Write(json, access.Records.FindRole(name) ?? new V2Role { Name = name });

    /// <summary>A user with its roles written out; roles that do not exist are left out.</summary>
    private void WriteUser(GoJsonWriter json, V2User user)
    {
        json.BeginObject();
        json.Name("user"u8);
        json.String(user.Name);
        bool any = false;
        foreach (string name in user.Roles ?? [])
        {
            if (access.Records.FindRole(name) is { } role)
            {
                if (!any)
                {
                    json.Name("roles"u8);
                    json.BeginArray();
                    any = true;
                }

                V2AuthJson.Write(json, role);
            }
        }

        if (any)
        {
            json.EndArray();
        }

        json.EndObject();
    }

    private static ValueTask Answer(HttpExchange exchange, int status, Action<GoJsonWriter> write)
    {
        JsonResponse answer = JsonResponse.Begin();
        write(answer.Json);
        return answer.Line().SendAsync(exchange, status);
    }

    private static ValueTask Fail(HttpExchange exchange, V2AuthError error) => V2Responses.Message(exchange, error.Status, error.Message);

    private static ValueTask Done(HttpExchange exchange, V2AuthError error) =>
        error.IsNone ? JsonResponse.Begin().SendAsync(exchange, 200) : Fail(exchange, error);
}
