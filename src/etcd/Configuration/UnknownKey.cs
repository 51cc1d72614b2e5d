using Netcd.CommandLine.Settings;

namespace Netcd.Etcd.Configuration;

/// <summary>A key of the configuration file that means nothing.</summary>
/// <param name="Key">The key, with a dot between levels.</param>
/// <param name="Node">Its value and its line.</param>
internal sealed record UnknownKey(string Key, YamlNode Node)
{
    /// <summary>Its line, from 1.</summary>
    public int Line => Node.Line;
}
