using System.Net;
using Netcd.Rpc.Certificates;
using Netcd.Rpc.Client;

namespace Netcd.Client.Connection;

/// <summary>Converts the client's options into the settings of the connection to one endpoint.</summary>
internal static class ChannelSettings
{
    // These follow grpc-go, because servers disconnect clients that ping more often than every 5 seconds. The shortest
    // silence is a limit of the runtime.
    private static readonly TimeSpan ShortestPing = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ShortestSilence = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan UsualSilence = TimeSpan.FromSeconds(20);

    /// <summary>Loads the certificates, if the endpoint uses TLS, and returns the settings.</summary>
    public static RpcChannelOptions For(EtcdClientOptions options, ClientEndpoint endpoint)
    {
        EtcdTlsOptions? tls = endpoint.UsesTls switch
        {
            false => null,
            true => options.Tls ?? new EtcdTlsOptions(),
            null => options.Tls,
        };
        string host = endpoint.Address switch
        {
            DnsEndPoint dns => dns.Host,
            IPEndPoint ip => ip.Address.ToString(),
            _ => "localhost",
        };
        TlsSettings? settings = tls is null ? null : new TlsSettings(tls, new TlsFileLog(options.OnBackgroundError));
        TimeSpan ping = options.KeepAliveTime;
        TimeSpan silence = options.KeepAliveTimeout;
        return new RpcChannelOptions
        {
            NextTls = settings is null ? null : () => settings.For(host).WithDeferredTrust(),
            ConnectTimeout = Acceptable(options.DialTimeout),
            KeepAliveInterval = Acceptable(ping > TimeSpan.Zero && ping < ShortestPing ? ShortestPing : ping),
            KeepAliveTimeout = silence <= TimeSpan.Zero
                ? UsualSilence
                : Acceptable(silence < ShortestSilence ? ShortestSilence : silence),
            KeepAliveWithoutCalls = options.KeepAliveWithoutCalls,
            MaxSendMessageSize = options.MaxSendBytes,
            MaxReceiveMessageSize = options.MaxReceiveBytes,
            Proxy = options.Proxy,
            Dial = options.Dial,
        };
    }

    /// <summary>The runtime accepts only positive durations below 25 days, or an infinite one.</summary>
    private static TimeSpan Acceptable(TimeSpan time) =>
        time > TimeSpan.Zero && time.TotalMilliseconds < int.MaxValue ? time : Timeout.InfiniteTimeSpan;
}
