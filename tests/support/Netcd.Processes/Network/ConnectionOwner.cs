using System.Diagnostics;
using System.Globalization;
using System.Net;

namespace Netcd.Processes;

/// <summary>Finds the process at the other end of a connection on this machine. Linux only.</summary>
internal static class ConnectionOwner
{
    private const int LocalColumn = 1;
    private const int RemoteColumn = 2;
    private const int InodeColumn = 9;
    private const int EndpointLength = 13;

    private static readonly string[] Tables = ["/proc/net/tcp", "/proc/net/tcp6"];
    private static readonly Dictionary<(string Local, string Remote), string> Inodes = [];
    private static readonly SemaphoreSlim Gate = new(1);
    private static long _readAt;

    /// <summary>Returns the process that holds the socket with these endpoints, or null if none of them does.</summary>
    /// <remarks>
    /// The local endpoint alone is not unique, because Linux uses one source port for connections to different
    /// destinations.
    /// </remarks>
    public static async Task<int?> FindAsync(IPEndPoint local, IPEndPoint remote, IEnumerable<int> processes)
    {
        string? socket = await InodeOfAsync(Format(local), Format(remote)) is { } inode ? $"socket:[{inode}]" : null;
        return socket is null ? null : processes.Where(p => Holds(p, socket)).Select(static p => (int?)p).FirstOrDefault();
    }

    private static string Format(IPEndPoint endpoint)
    {
        byte[] octets = endpoint.Address.MapToIPv4().GetAddressBytes();
        Array.Reverse(octets);
        return $"{Convert.ToHexString(octets)}:{endpoint.Port.ToString("X4", CultureInfo.InvariantCulture)}";
    }

    /// <summary>
    /// Reading the tables is slow, so callers that wait at the same time share one read. Otherwise, on a busy machine,
    /// members would time out and reconnect faster than their connections are looked up. Waiting callers hold no
    /// thread, because the relays need the same thread pool to forward.
    /// </summary>
    private static async Task<string?> InodeOfAsync(string local, string remote)
    {
        long askedAt = Stopwatch.GetTimestamp();
        await Gate.WaitAsync();
        try
        {
            if (_readAt <= askedAt)
            {
                _readAt = Stopwatch.GetTimestamp();
                ReadTables();
            }

            return Inodes.GetValueOrDefault((local, remote));
        }
        finally
        {
            Gate.Release();
        }
    }

    private static void ReadTables()
    {
        Inodes.Clear();
        foreach (string line in Tables.Where(File.Exists).SelectMany(File.ReadLines).Where(static l => l.Contains(':')))
        {
            string[] columns = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
            if (columns.Length > InodeColumn && columns[InodeColumn] != "0")
            {
                // A socket for both protocols shows its address as ::ffff:a.b.c.d.
                var endpoints = (columns[LocalColumn][^EndpointLength..], columns[RemoteColumn][^EndpointLength..]);
                Inodes[endpoints] = columns[InodeColumn];
            }
        }
    }

    private static bool Holds(int process, string socket)
    {
        try
        {
            return Directory.EnumerateFiles($"/proc/{process}/fd").Any(file => TargetOf(file) == socket);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // It has ended.
            return false;
        }
    }

    private static string? TargetOf(string file)
    {
        try
        {
            return new FileInfo(file).LinkTarget;
        }
        catch (IOException)
        {
            // Closed meanwhile, which says nothing about the others.
            return null;
        }
    }
}
