using Netcd.Storage.Disk;

namespace Netcd.Backup.Stores;

/// <summary>Looks up settings as the AWS tools do: first in the environment, then in the profile files.</summary>
internal sealed class AwsSettings
{
    private const int MaxFileBytes = 4 << 20;

    private readonly Func<string, string?> _variable;
    private readonly IDisk _disk;

    /// <summary>Reads the profile.</summary>
    /// <exception cref="IOException">A file cannot be read, or the named profile does not exist.</exception>
    public AwsSettings(Func<string, string?> variable, IDisk disk)
    {
        (_variable, _disk) = (variable, disk);

        string? name = Variable("AWS_PROFILE") ?? Variable("AWS_DEFAULT_PROFILE");
        if (Variable("AWS_DEFAULT_PROFILE") is { } other && other != name)
        {
            // The AWS tools disagree about which of them wins.
            throw new IOException("AWS_PROFILE and AWS_DEFAULT_PROFILE name different profiles: unset one of them");
        }

        ProfileName = name ?? "default";

        bool needsNoProfile = (name ?? Variable("AWS_CONFIG_FILE")) is null
            && Variable("AWS_ACCESS_KEY_ID") is not null
            && (Variable("AWS_ENDPOINT_URL_S3") ?? Variable("AWS_ENDPOINT_URL")) is not null;
        Profile = needsNoProfile ? ReadOnlyRegion() : ReadProfile(ProfileName);
    }

    /// <summary>The profile at startup. A nested setting has a name such as <c>s3.addressing_style</c>.</summary>
    public Dictionary<string, string> Profile { get; }

    /// <summary>The name of the selected profile.</summary>
    public string ProfileName { get; }

    /// <summary>The region of the bucket and of STS.</summary>
    public string Region => Variable("AWS_REGION") ?? Get("AWS_DEFAULT_REGION", "region") ?? "us-east-1";

    /// <summary>Whether Amazon's servers are used despite the URLs in the settings.</summary>
    public bool IgnoresUrls => IsOn("AWS_IGNORE_CONFIGURED_ENDPOINT_URLS", "ignore_configured_endpoint_urls");

    /// <summary>Returns an environment variable, or null if it is unset or blank.</summary>
    public string? Variable(string name) => _variable(name)?.Trim() is { Length: > 0 } value ? value : null;

    /// <summary>Returns an environment variable, or else a setting of the profile, or else null.</summary>
    public string? Get(string? variable, string? key) =>
        (variable is null ? null : Variable(variable)) ?? (key is null ? null : Profile.GetValueOrDefault(key));

    /// <summary>Returns whether a Boolean setting is true. It may lack a variable or a key in the profile.</summary>
    /// <exception cref="IOException">Its value is neither true nor false.</exception>
    public bool IsOn(string? variable, string? key) => Get(variable, key) is { } text
        && (bool.TryParse(text, out bool isOn)
            ? isOn
            : throw new IOException(
                $"{(Get(variable, null) is null ? key : variable)} is \"{text}\": write true or false"));

    /// <summary>Reads the file that a setting names.</summary>
    /// <exception cref="IOException">The file cannot be read. The message names the setting.</exception>
    public string ReadFile(string setting, string path)
    {
        try
        {
            using IDiskFile file = _disk.Open(path, OpenMode.Read);
            byte[] content = file.Length <= MaxFileBytes ? new byte[file.Length] : throw new IOException("too large");
            using var text = new StreamReader(new MemoryStream(content, 0, file.Read(content, 0)));
            return text.ReadToEnd();
        }
        catch (IOException e)
        {
            throw new IOException($"cannot read {path}, which {setting} names: {e.Message}", e);
        }
    }

    /// <summary>Reads a profile as it is now. The credentials file overrides the configuration file.</summary>
    /// <exception cref="IOException">A file cannot be read, or the profile does not exist.</exception>
    public Dictionary<string, string> ReadProfile(string name)
    {
        Dictionary<string, string> profile = [];
        string[] inConfig = name == "default" ? ["default", "profile default"] : ["profile " + name];
        AwsProfileFile config = Load("AWS_CONFIG_FILE", "config");
        bool exists = config.CopySections(inConfig, "", profile)
            | Load("AWS_SHARED_CREDENTIALS_FILE", "credentials").CopySections([name], "", profile);
        if (profile.TryGetValue("services", out string? services)
            && !config.CopySections(["services " + services], "services.", profile))
        {
            throw new IOException($"the AWS profile {name} needs [services {services}] in {config.Path}");
        }

        return exists || name == "default"
            ? profile
            : throw new IOException(
                $"{(name == ProfileName ? "AWS_PROFILE or AWS_DEFAULT_PROFILE" : "source_profile")} names the profile "
                + $"{name}, which is neither in ~/.aws/credentials (AWS_SHARED_CREDENTIALS_FILE) nor in ~/.aws/config "
                + "(AWS_CONFIG_FILE)");
    }

    /// <summary>
    /// If the environment has the keys and the server, the default profile is probably meant for another server. Its
    /// other settings, or a file that this user cannot read, must not stop the backup.
    /// </summary>
    private Dictionary<string, string> ReadOnlyRegion()
    {
        try
        {
            return ReadProfile(ProfileName).Where(static setting => setting.Key == "region").ToDictionary();
        }
        catch (IOException)
        {
            return [];
        }
    }

    private AwsProfileFile Load(string variable, string fileName)
    {
        string? home = Variable("HOME") ?? Variable("USERPROFILE");
        string? path = Variable(variable) ?? (home is null ? null : Path.Join(home, ".aws", fileName));
        path = path is ['~', '/', .. var rest] && home is not null ? Path.Join(home, rest) : path;
        return new(path ?? variable, path is not null && _disk.FileExists(path) ? ReadFile(variable, path) : "");
    }
}
