using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using Netcd.TestSupport;

namespace Netcd.Bench.Interfaces;

/// <summary>
/// The least CPU time in which three members can serve puts that arrive one by one at a follower. Each member is one
/// thread that only sends, receives, writes and syncs what Raft and etcd's files require. There is no TLS or parsing.
/// </summary>
internal sealed class SystemCallFloor : IDisposable
{
    private const int MessageBytes = 320;
    private const int PageBytes = 4096;
    private const int PagesPerCommit = 4;

    private static readonly TimeSpan CommitInterval = TimeSpan.FromMilliseconds(100);

    private readonly byte[] _message = new byte[MessageBytes];
    private readonly byte[] _pages = new byte[PagesPerCommit * PageBytes];
    private readonly TempFolder _folder = new();
    private readonly SafeFileHandle _wal;
    private readonly SafeFileHandle _database;
    private long _walLength;
    private long _committedAt = Stopwatch.GetTimestamp();

    private SystemCallFloor()
    {
        _wal = File.OpenHandle(_folder["wal"], FileMode.Create, FileAccess.Write, preallocationSize: 64 << 20);
        _database = File.OpenHandle(_folder["db"], FileMode.Create, FileAccess.Write);
        RandomAccess.SetLength(_wal, 64 << 20);
    }

    /// <summary>Returns the counterpart of <see cref="GrpcUses.PacedPuts"/>.</summary>
    public static Use PacedPuts(int perSecond, int divisor) => new(
        $"only the system calls of three members: N puts at {perSecond:N0} per second",
        divisor,
        (_, count) => MeasureAsync(count, perSecond))
    { IsNetcdOnly = true };

    public void Dispose()
    {
        _wal.Dispose();
        _database.Dispose();
        _folder.Dispose();
    }

    private static async Task<Cost> MeasureAsync(int count, int perSecond)
    {
        (Socket client, Socket toClient) = Connect();
        (Socket toNear, Socket ofNear) = Connect();
        (Socket toFar, Socket ofFar) = Connect();
        long started = Stopwatch.GetTimestamp();
        Task<TimeSpan[]> members = Task.WhenAll(
            RunMemberAsync(count, member => member.Lead(toNear, toFar)),
            RunMemberAsync(count, member => member.Follow(ofFar)),
            RunMemberAsync(count, member => member.Serve(toClient, ofNear)));
        byte[] message = new byte[MessageBytes];
        for (int sent = 0; sent < count; sent++)
        {
            while (Stopwatch.GetElapsedTime(started).TotalSeconds * perSecond < sent)
            {
                Thread.Sleep(1);
            }

            client.Send(message);
            Receive(client, message);
        }

        var cpu = TimeSpan.FromTicks((await members).Sum(static time => time.Ticks));
        Array.ForEach([client, toClient, toNear, ofNear, toFar, ofFar], static socket => socket.Dispose());
        return new Cost(cpu, Stopwatch.GetElapsedTime(started), PeakMegabytes: 0);
    }

    private static Task<TimeSpan> RunMemberAsync(int count, Action<SystemCallFloor> put) => Task.Factory.StartNew(
        () =>
        {
            using var member = new SystemCallFloor();
            TimeSpan before = CpuOfThread();
            for (int i = 0; i < count; i++)
            {
                put(member);
                member.CommitIfDue();
            }

            return CpuOfThread() - before;
        },
        CancellationToken.None,
        TaskCreationOptions.LongRunning,
        TaskScheduler.Default);

    private static TimeSpan CpuOfThread() => TimeSpan.FromMicroseconds(
        long.Parse(File.ReadAllText("/proc/thread-self/schedstat").Split(' ')[0], CultureInfo.InvariantCulture) / 1000);

    private static (Socket, Socket) Connect()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var near = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        near.Connect(listener.LocalEndpoint);
        Socket far = listener.AcceptSocket();
        far.NoDelay = true;
        return (near, far);
    }

    private static void Receive(Socket socket, Span<byte> message)
    {
        while (!message.IsEmpty)
        {
            int count = socket.Receive(message);
            message = count > 0 ? message[count..] : throw new EndOfStreamException();
        }
    }

    private static void Write(SafeFileHandle file, ReadOnlySpan<byte> bytes, long offset)
    {
        RandomAccess.Write(file, bytes, offset);
        if (SyncData(file) != 0)
        {
            throw new IOException($"fdatasync: {Marshal.GetLastPInvokeErrorMessage()}");
        }
    }

    [DllImport("libc", EntryPoint = "fdatasync", SetLastError = true)]
    private static extern int SyncData(SafeFileHandle file);

    private void Serve(Socket client, Socket leader)
    {
        Receive(client, _message);
        leader.Send(_message);
        Follow(leader);
        client.Send(_message);
    }

    /// <summary>Stores and acknowledges an entry, and then receives the notice of its commit.</summary>
    private void Follow(Socket leader)
    {
        Receive(leader, _message);
        Append();
        leader.Send(_message);
        Receive(leader, _message);
    }

    private void Lead(Socket near, Socket far)
    {
        Receive(near, _message);
        near.Send(_message);
        far.Send(_message);
        Append();
        Receive(near, _message);
        near.Send(_message);
        far.Send(_message);
        Receive(far, _message);
    }

    private void Append()
    {
        Write(_wal, _message, _walLength);
        _walLength += MessageBytes;
    }

    /// <summary>Writes a few pages of the database, and then its meta page.</summary>
    private void CommitIfDue()
    {
        if (Stopwatch.GetElapsedTime(_committedAt) >= CommitInterval)
        {
            Write(_database, _pages, PageBytes);
            Write(_database, _pages.AsSpan(0, PageBytes), 0);
            _committedAt = Stopwatch.GetTimestamp();
        }
    }
}
