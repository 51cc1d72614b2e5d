using System.Text.Json.Nodes;

namespace Netcd.CommandLine.Tests.Transfer;

/// <summary>Builds values like those that an API server stores in JSON. An object's name is also its UID.</summary>
internal static class FakeObjects
{
    public static string Object(string uid, string spec = "{}") =>
        $$"""{"apiVersion":"example.com/v1","kind":"Thing","metadata":{"uid":"{{uid}}"},"spec":{{spec}}}""";

    public static string Marked(this string value) => value.With("deletionTimestamp", "\"2026-01-01T00:00:00Z\"");

    public static string OwnedBy(this string value, params string[] owners) => value.With(
        "ownerReferences", $"[{string.Join(',', owners.Select(static owner => Reference(owner.Split(' '))))}]");

    public static string With(this string value, string field, string json)
    {
        JsonNode root = JsonNode.Parse(value)!;
        root["metadata"]![field] = JsonNode.Parse(json);
        return root.ToJsonString();
    }

    /// <summary>The words are the name, and optionally the kind and the version.</summary>
    private static string Reference(string[] words) =>
        $$"""{"apiVersion":"example.com/{{words.ElementAtOrDefault(2) ?? "v1"}}","name":"{{words[0]}}","uid":"""
        + $$""" "{{words[0]}}","kind":"{{words.ElementAtOrDefault(1) ?? "Thing"}}"}""";
}
