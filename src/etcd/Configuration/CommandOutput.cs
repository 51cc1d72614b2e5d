using System.Text;
using Netcd.Server.Logging;

namespace Netcd.Etcd.Configuration;

/// <summary>Prints the result of a command that does not serve.</summary>
internal static class CommandOutput
{
    /// <summary>Writes to standard output, and returns the exit status: 1 if the text could not be written.</summary>
    public static int Print(this StandardStreams streams, string text)
    {
        if (streams.OutputSink.Write(Encoding.UTF8.GetBytes(text)))
        {
            return 0;
        }

        streams.WriteError("Error: standard output cannot be written.\n");
        return 1;
    }
}
