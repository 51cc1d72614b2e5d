using Netcd.Storage.Disk;

namespace Netcd.Backup.Stores;

/// <summary>Looks up settings as the AWS tools do: first in the environment, then in the profile files.</summary>
internal sealed class AwsSettings
{
    private const int MaxFileBytes = 4 << 20;

    private readonly Func<string, string?> _variable;
    private readonly IDisk _disk;
    private readonly bool _usesProfile;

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

        // With keys in the environment, a file in the home directory must not send the backups somewhere else.
        _usesProfile = (name ?? Variable("AWS_CONFIG_FILE")) is not null || Variable("AWS_ACCESS_KEY_ID") is null;
        Profile = _usesProfile ? ReadProfile() : [];
    }

    /// <summary>The profile at startup. A nested setting has a name such as <c>s3.addressing_style</c>.</summary>
    public Dictionary<string, string> Profile { get; }

    /// <summary>The name of the selected profile.</summary>
    public string ProfileName { get; }

    /// <summary>The region of the bucket and of STS.</summary>
    public string Region => Variable("AWS_REGION") ?? Get("AWS_DEFAULT_REGION", "region") ?? "us-east-1";

    /// <summary>Returns an environment variable, or null if it is unset or blank.</summary>
    public string? Variable(string name) => _variable(name)?.Trim() is { Length: > 0 } value ? value : null;

    /// <summary>Returns an environment variable, or else a setting of the profile, or else null.</summary>
    public string? Get(string variable, string key) => Variable(variable) ?? Profile.GetValueOrDefault(key);

    /// <summary>Returns whether a Boolean setting is true.</summary>
    /// <exception cref="IOException">Its value is neither true nor false.</exception>
    public bool IsOn(string variable, string key) => Get(variable, key) is { } text
        && (bool.TryParse(text, out bool isOn)
            ? isOn
            : throw new IOException($"{variable} or {key} is \"{text}\": write true or false"));

    /// <summary>Returns the default profile if keys in the environment keep it from being used.</summary>
    /// <exception cref="IOException">A file cannot be read.</exception>
    public Dictionary<string, string> ReadUnusedProfile() => _usesProfile ? [] : ReadProfile();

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

    /// <summary>Reads the profile again. The credentials file overrides the configuration file.</summary>
    /// <exception cref="IOException">A file cannot be read, or the named profile does not exist.</exception>
    public Dictionary<string, string> ReadProfile()
    {
        Dictionary<string, string> profile = [];
        string[] inConfig = ProfileName == "default" ? ["default", "profile default"] : ["profile " + ProfileName];
        AwsProfileFile config = Load("AWS_CONFIG_FILE", "config");
        bool exists = config.CopySections(inConfig, "", profile)
            | Load("AWS_SHARED_CREDENTIALS_FILE", "credentials").CopySections([ProfileName], "", profile);
        if (profile.TryGetValue("services", out string? services)
            && !config.CopySections(["services " + services], "services.", profile))
        {
            throw new IOException($"the AWS profile {ProfileName} needs [services {services}] in {config.Path}");
        }

        return exists || ProfileName == "default"
            ? profile
            : throw new IOException(
                $"AWS_PROFILE or AWS_DEFAULT_PROFILE names the profile {ProfileName}, which is neither in "
                + "~/.aws/credentials (AWS_SHARED_CREDENTIALS_FILE) nor in ~/.aws/config (AWS_CONFIG_FILE)");
    }

    private AwsProfileFile Load(string variable, string fileName)
    {
        string? home = Variable("HOME") ?? Variable("USERPROFILE");
        string? path = Variable(variable) ?? (home is null ? null : Path.Join(home, ".aws", fileName));
        path = path is ['~', '/', .. var rest] && home is not null ? Path.Join(home, rest) : path;
        return new(path ?? variable, path is not null && _disk.FileExists(path) ? ReadFile(variable, path) : "");
    }
}
