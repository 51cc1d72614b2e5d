namespace Netcd.Diagnosis.Sources;

/// <summary>What a member's metrics say about its settings.</summary>
internal sealed record SettingsReport
{
    private const string FileName = "netcd_config_file_in_use";
    private const string InvalidName = "netcd_config_file_invalid";
    private const string IgnoredName = "netcd_ignored_setting";
    private const string PendingName = "netcd_setting_awaits_restart";
    private const string PeerUrlName = "netcd_peer_url_mismatch";
    private const string AloneName = "netcd_restored_alone";
    private const string V2Name = "netcd_backup_omits_v2_keys";
    private const string HiddenV2Name = "netcd_snapshot_omits_v2_keys";
    private const string LimitName = "netcd_request_limit";
    private const string TakeoverName = "netcd_takeover_configured";
    private const string OwnName = "netcd_member_settings";
    private const string TimeoutName = "netcd_election_timeout_seconds";
    private const string TokenName = "netcd_auth_token_settings";

    /// <summary>The metrics that are read.</summary>
    public static string[] Names =>
    [
        FileName, InvalidName, IgnoredName, PeerUrlName, AloneName, V2Name, TakeoverName, OwnName, TimeoutName,
        TokenName, HiddenV2Name, LimitName, PendingName,
    ];

    public bool UsesFile { get; init; }

    /// <summary>Whether the file was changed so that the member could not restart.</summary>
    public bool IsFileInvalid { get; init; }

    /// <summary>The settings without effect, each with the key to use instead or an empty string.</summary>
    public IReadOnlyList<(string Setting, string Key)> Ignored { get; init; } = [];

    /// <summary>The keys of the file whose values differ from the running ones.</summary>
    public IReadOnlyList<string> Pending { get; init; } = [];

    /// <summary>The configured peer URLs if the cluster has recorded the default or wrong ones, or null.</summary>
    public string? UnrecordedPeerUrls { get; init; }

    /// <summary>The configured name, or null if it is not reported.</summary>
    public string? Name { get; init; }

    /// <summary>The URLs at which the member listens for peers, or null if they are not reported.</summary>
    public string? ListenPeerUrls { get; init; }

    /// <summary>The configured election timeout, or null if it is not reported.</summary>
    public double? ElectionMilliseconds { get; init; }

    /// <summary>The method and public key of its tokens, or null if authentication is off or not reported.</summary>
    public string? Tokens { get; init; }

    /// <summary>The flags that limit requests, with their values.</summary>
    public IReadOnlyList<(string Flag, double Value)> Limits { get; init; } = [];

    public bool IsRestoredAlone { get; init; }

    public bool OmitsV2Keys { get; init; }

    /// <summary>Whether snapshots lack the v2 keys, because only the v2 API has users.</summary>
    public bool HidesV2Keys { get; init; }

    public bool HasTakeover { get; init; }

    public static SettingsReport Of(MetricsPage page) => new()
    {
        UsesFile = page.Sum(FileName) > 0,
        IsFileInvalid = page.Sum(InvalidName) > 0,
        Ignored = [.. page.LabelsOf(IgnoredName, "setting").Zip(page.LabelsOf(IgnoredName, "key"))],
        Pending = [.. page.LabelsOf(PendingName, "key").Order(StringComparer.Ordinal)],
        UnrecordedPeerUrls = page.LabelsOf(PeerUrlName, "configured").FirstOrDefault(),
        Name = page.LabelsOf(OwnName, "name").FirstOrDefault(),
        ListenPeerUrls = page.LabelsOf(OwnName, "listen").FirstOrDefault(),
        ElectionMilliseconds = page.Sum(TimeoutName) * 1000,
        Tokens = page.LabelsOf(TokenName, "method").FirstOrDefault() is { } method
            ? method + (page.LabelsOf(TokenName, "public_key").FirstOrDefault() is [_, ..] key ? $" key {key}" : "")
            : null,
        Limits = [.. page.Values(LimitName).Select(static s => (MetricsPage.LabelOf(s.Labels, "flag"), s.Value))],
        IsRestoredAlone = page.Sum(AloneName) > 0,
        OmitsV2Keys = page.Sum(V2Name) > 0,
        HidesV2Keys = page.Sum(HiddenV2Name) > 0,
        HasTakeover = page.Sum(TakeoverName) > 0,
    };
}
