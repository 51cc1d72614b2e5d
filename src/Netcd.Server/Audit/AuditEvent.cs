using System.Text.Json;
using System.Text.Unicode;
using Google.Protobuf;

namespace Netcd.Server.Audit;

/// <summary>One line of the audit log. For one thread at a time.</summary>
internal sealed class AuditEvent
{
    /// <summary>Changes of users, members and the like, logins, snapshots.</summary>
    public const string Admin = "admin";

    /// <summary>Requests of any kind that were refused for their credentials or permissions.</summary>
    public const string Denied = "denied";

    /// <summary>Requests that change nothing.</summary>
    public const string Reads = "reads";

    /// <summary>Changes of keys, leases, locks and elections.</summary>
    public const string Writes = "writes";

    /// <summary>The name of the RPC, or HTTP method and path.</summary>
    public required string Request { get; init; }

    /// <summary><see cref="Admin"/>, <see cref="Reads"/> or <see cref="Writes"/>.</summary>
    public required string Kind { get; set; }

    /// <summary>Who asked; null when nobody is known.</summary>
    public required string? User { get; init; }

    /// <summary>From where.</summary>
    public string Address { get; set; } = "";

    /// <summary>The gRPC code or HTTP status.</summary>
    public string Outcome { get; set; } = "";

    /// <summary>The text of the error; empty for none.</summary>
    public string Error { get; set; } = "";

    /// <summary>Whether it counts as <see cref="Denied"/>.</summary>
    public bool IsDenied { get; set; }

    /// <summary>Revision of the answer; 0 when it has none.</summary>
    public long Revision { get; set; }

    /// <summary>Whether the comparisons of a transaction held; null for other requests and when it is not known.</summary>
    public bool? Succeeded { get; set; }

    /// <summary>How many keys a delete has found; null for other requests.</summary>
    public long? Deleted { get; set; }

    /// <summary>What it did to which keys.</summary>
    public List<(string Operation, ByteString Key, ByteString End, ByteString? Value)> Keys { get; } = [];

    /// <summary>What else it was about: users, roles, members, leases.</summary>
    public List<(string Name, string Value)> Details { get; } = [];

    /// <summary>Writes it as one object.</summary>
    public void WriteTo(Utf8JsonWriter json, DateTimeOffset time, bool includesValues)
    {
        json.WriteStartObject();
        json.WriteString("time", time.UtcDateTime);
        json.WriteString("user", User);
        json.WriteString("address", Address);
        json.WriteString("request", Request);
        Details.ForEach(detail => json.WriteString(detail.Name, detail.Value));
        if (Keys.Count > 0)
        {
            WriteKeys(json, includesValues);
        }

        if (Succeeded is { } succeeded)
        {
            json.WriteBoolean("succeeded", succeeded);
        }

        if (Deleted is { } deleted)
        {
            json.WriteNumber("deleted", deleted);
        }

        if (Revision > 0)
        {
            json.WriteNumber("revision", Revision);
        }

        json.WriteString("outcome", Outcome);
        if (Error.Length > 0)
        {
            json.WriteString("error", Error);
        }

        json.WriteEndObject();
    }

    private static void WriteBytes(Utf8JsonWriter json, string name, ByteString? bytes)
    {
        if (bytes is null)
        {
            return;
        }

        if (Utf8.IsValid(bytes.Span))
        {
            json.WriteString(name, bytes.Span);
        }
        else
        {
            json.WriteBase64String(name + "_base64", bytes.Span);
        }
    }

    private void WriteKeys(Utf8JsonWriter json, bool includesValues)
    {
        json.WriteStartArray("keys");
        foreach ((string operation, ByteString key, ByteString end, ByteString? value) in Keys)
        {
            json.WriteStartObject();
            json.WriteString("op", operation);
            WriteBytes(json, "key", key);
            WriteBytes(json, "range_end", end.IsEmpty ? null : end);
            WriteBytes(json, "value", includesValues ? value : null);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }
}
