using System.Net;
using System.Text;
using Netcd.Client;
using Netcd.Etcd.Proxies.Grpc;
using Netcd.Server.Hosting;
using Netcd.Server.Tests.Support;
using Netcd.Server.Tests.Tls;
using Netcd.Telemetry.Metrics;

namespace Netcd.Server.Tests.Access;

/// <summary>Sets up the users, certificates and proxies of the tests in this directory.</summary>
internal static class AccessSetup
{
    public const string Password = "secret";

    public static EtcdUrl[] AnyPort(string scheme) => [new(scheme, "127.0.0.1:0", "", scheme + "://127.0.0.1:0")];

    public static EtcdOptions WithRoot(this EtcdOptions options) =>
        options with { Auth = options.Auth with { BcryptCost = 4, RootPassword = static () => Password } };

    public static EtcdOptions WithV2(this EtcdOptions options) =>
        options with { V2 = options.V2 with { Enable = true, EnableV1 = true } };

    /// <summary>Requires client certificates. The peer URL stays plain.</summary>
    public static EtcdOptions WithCertificates(this EtcdOptions options, TestAuthority authority) => options with
    {
        Urls = options.Urls with { ListenClient = AnyPort("https"), AdvertiseClient = AnyPort("https") },
        Tls = new() { Client = MutualTls(authority) },
    };

    public static TlsEndpointOptions MutualTls(TestAuthority authority)
    {
        authority.Issue("server", address: IPAddress.Loopback).Dispose();
        return new()
        {
            CertFile = authority.CertFile("server"),
            KeyFile = authority.KeyFile("server"),
            TrustedCaFile = authority.CaFile,
            ClientCertAuth = true,
        };
    }

    public static EtcdTlsOptions ClientTls(TestAuthority authority, string name) =>
        new() { CaFile = authority.CaFile, CertFile = authority.CertFile(name), KeyFile = authority.KeyFile(name) };

    public static string Endpoint(this RunningServer server) => server.Http.BaseAddress!.Authority;

    public static string PeerUrl(this RunningServer server) =>
        server.Member.Members.Membership.Members.Single().PeerUrls[0];

    public static EtcdClient Connect(string endpoint, string? user = null, EtcdTlsOptions? tls = null) =>
        new(new EtcdClientOptions
        {
            Endpoints = [endpoint],
            User = user,
            Password = user is null ? "" : Password,
            Tls = tls,
            RequestTimeout = TimeSpan.FromMinutes(1),
        });

    public static async Task<GrpcProxy> StartProxyAsync(this RunningServer server, string keyPrefix = "")
    {
        var options = new GrpcProxyOptions
        {
            Listen = new(IPAddress.Loopback, 0),
            Cluster = new() { Endpoints = [server.Endpoint()], Namespace = keyPrefix, RequestTimeout = null },
        };
        var proxy = new GrpcProxy(options, new MetricRegistry(), TimeProvider.System, server.Log);
        await proxy.StartAsync(default);
        return proxy;
    }

    public static async Task EnableV2AuthAsync(this RunningServer server)
    {
        string root = $$"""{"user":"root","password":"{{Password}}"}""";
        Assert.Equal(201, (await server.SendAsync("PUT", "/v2/auth/users/root", root)).Status);
        Assert.Equal(200, (await server.SendAsync("PUT", "/v2/auth/enable")).Status);
    }

    /// <summary>Returns the header with which root uses the v2 API.</summary>
    public static string V2Root(string password = Password) =>
        "Authorization: Basic " + Convert.ToBase64String(Encoding.UTF8.GetBytes("root:" + password));

    public static HttpRequestMessage Request(string method, string url, string? json, params string[] headers)
    {
        var request = new HttpRequestMessage(new(method), url)
        {
            Content = json is null ? null : new StringContent(json, Encoding.UTF8, "application/json"),
        };
        foreach (string[] header in headers.Select(static line => line.Split(": ", 2)))
        {
            request.Headers.TryAddWithoutValidation(header[0], header[1]);
        }

        return request;
    }

    public static async Task<(int Status, string Body)> SendAsync(
        this RunningServer server, string method, string url, string? json = null, params string[] headers)
    {
        using HttpRequestMessage request = Request(method, url, json, headers);
        using HttpResponseMessage response = await server.Http.SendAsync(request);
        return ((int)response.StatusCode, await response.Content.ReadAsStringAsync());
    }
}
