namespace Netcd.Server.Discovery;

/// <summary>Keeps the password of the discovery service out of logs and debug pages.</summary>
internal static class DiscoveryPassword
{
    private const string Mask = "***";

    /// <summary>Returns a copy of a command line in which the password and the named flags are masked.</summary>
    public static string[] HideIn(IEnumerable<string> commandLine, params string[] moreFlags)
    {
        string[] words = [.. commandLine];
        for (int i = 0; i < words.Length; i++)
        {
            if (words[i].Split('=', 2) is [string flag, string value])
            {
                words[i] = $"{flag}={HideInValue(flag, value, moreFlags)}";
            }
            else if (i + 1 < words.Length)
            {
                words[i + 1] = HideInValue(words[i], words[i + 1], moreFlags);
            }
        }

        return words;
    }

    /// <summary>Masks the password in a user that is written as <c>NAME:PASSWORD</c>.</summary>
    public static string HideInUser(string user) => user.Split(':', 2) is [string name, _] ? $"{name}:{Mask}" : user;

    private static string HideInValue(string flag, string value, string[] moreFlags) => flag switch
    {
        "--discovery-password" or "-discovery-password" => Mask,
        "--discovery-user" or "-discovery-user" => HideInUser(value),
        ['-', ..] when moreFlags.Contains(flag.TrimStart('-')) => Mask,
        _ => value,
    };
}
