namespace Netcd.Diagnosis.Sampling;

/// <summary>Recognizes a connection that failed at an HTTP proxy, which says nothing about the member.</summary>
internal static class ProxyFailure
{
    public const string Advice =
        "The cluster may be running. Add its hosts to no_proxy, or unset https_proxy and http_proxy, unless the proxy "
        + "is meant to reach it.";

    /// <summary>Returns the part of an error that names the proxy and its reason, or null if there is none.</summary>
    public static string? In(string message) =>
        message.IndexOf("the proxy ", StringComparison.Ordinal) is >= 0 and var at ? message[at..].Trim('"') : null;
}
