using Microsoft.Extensions.Configuration;

namespace Netcd.Extensions.Configuration;

/// <summary>Loads the sources of a builder that do not read from etcd, ahead of the application's own build.</summary>
internal static class LocalSources
{
    /// <summary>Returns a configuration with a provider for each such source. The caller disposes it.</summary>
    public static IConfigurationRoot Load(IConfigurationBuilder original)
    {
        var builder = new ConfigurationBuilder();
        original.Properties.ToList().ForEach(builder.Properties.Add);
        foreach (IConfigurationSource source in original.Sources.Where(static s => s is not EtcdConfigurationSource))
        {
            // Disposing this configuration must not dispose one that the application still needs.
            builder.Add(source is ChainedConfigurationSource { Configuration: { } chained }
                ? new ChainedConfigurationSource { Configuration = chained }
                : source);
        }

        // Loading a stream source consumes its stream, so each build gets a copy.
        var contents = new Dictionary<StreamConfigurationSource, byte[]>();
        foreach (StreamConfigurationSource source in builder.Sources.OfType<StreamConfigurationSource>())
        {
            using var copy = new MemoryStream();
            using (source.Stream)
            {
                source.Stream?.CopyTo(copy);
            }

            source.Stream = new MemoryStream(contents[source] = copy.ToArray());
        }

        try
        {
            return builder.Build();
        }
        finally
        {
            foreach ((StreamConfigurationSource source, byte[] content) in contents)
            {
                source.Stream = new MemoryStream(content);
            }
        }
    }
}
