namespace Netcd.Etcd.Flags;

/// <summary>One row of the flag table. Parsing, environment, configuration file, help, refusals and the options of the server all derive from it.</summary>
/// <param name="Name">Name without dashes.</param>
/// <param name="Kind">How the text is read.</param>
/// <param name="Default">Text of the default.</param>
/// <param name="Group">Section of the help.</param>
/// <param name="Help">One sentence for the help.</param>
internal sealed record FlagSpec(string Name, FlagKind Kind, string Default, FlagGroup Group, string Help)
{
    private readonly string? _configKey;
    private FlagValue? _defaultValue;

    /// <summary>Where its value goes; null for flags that OptionsBuilder reads together with others, and for other names of a flag.</summary>
    public SetOption? Set { get; init; }

    /// <summary>Whether <see cref="Set"/> skips the default, because an explicit value has a further effect.</summary>
    public bool SetsOnlyIfGiven { get; init; }

    /// <summary>The feature gate of etcd 3.6 that switches the same; empty for none. The flag counts when both are set.</summary>
    public string Gate { get; init; } = "";

    /// <summary>The part of etcd that a value other than the default asks for and that this server does not have; empty: it has it.</summary>
    public string MissingPart { get; init; } = "";

    /// <summary>The words of a choice, or those that a <see cref="FlagKind.UInt64"/> accepts besides numbers.</summary>
    public IReadOnlyList<string> Choices { get; init; } = [];

    /// <summary>What its number counts.</summary>
    public FlagUnit Unit { get; init; }

    /// <summary>The flag this is an older name of; null for none.</summary>
    public string? AliasOf { get; init; }

    /// <summary>Why a value other than the default changes nothing in this version, said in a warning; empty when it does.</summary>
    public string NoEffect { get; init; } = "";

    /// <summary>For a name of etcd 0.x: what replaces it. Using one lets the server start as etcd 0.x did; empty for other flags.</summary>
    public string ReplacedBy { get; init; } = "";

    /// <summary>Whether etcd 3.5 warns when it is used.</summary>
    public bool IsDeprecated { get; init; }

    /// <summary>Name under which its value is kept: that of the flag it is an alias of, else its own.</summary>
    public string Target => AliasOf ?? Name;

    /// <summary>Key in the configuration file, with a dot between levels; empty when it has none.</summary>
    public string ConfigKey
    {
        get => _configKey ?? Name;
        init => _configKey = value;
    }

    /// <summary>Environment variable; empty for names that never had one: the other one and two letter names of etcd 0.1, and the slip in documents of 2.0.</summary>
    public string EnvironmentName => Name switch
    {
        "v" => "ETCD_VERBOSE",
        "vv" => "ETCD_VERY_VERBOSE",
        "vvv" => "ETCD_VERY_VERY_VERBOSE",
        { Length: <= 2 } or "client-listen-urls" => "",
        _ => "ETCD_" + Name.ToUpperInvariant().Replace('-', '_'),
    };

    /// <summary>Whether it belongs to a feature that etcd lacks, so that etcd's syntax does not apply.</summary>
    public bool IsOwn =>
        Group is FlagGroup.Backup or FlagGroup.Audit or FlagGroup.Overload || Name == "scrub-interval";

    /// <summary>Whether it may stand without a value on the command line.</summary>
    public bool IsBool => Kind is FlagKind.Bool or FlagKind.Ignored;

    /// <summary>The default, read.</summary>
    public FlagValue DefaultValue => _defaultValue ??= FlagValueParser.ReadDefault(this, Default);

    /// <summary>Whether <paramref name="value"/> asks for something that this server does not have.</summary>
    public bool IsMissing(FlagValue value) => MissingPart.Length > 0 && value.Text != DefaultValue.Text;
}
