using Netcd.Fuzz.Targets;

namespace Netcd.Fuzz;

/// <summary>Feeds arbitrary bytes to one parser. Not thread-safe.</summary>
public abstract class FuzzTarget
{
    private bool _isWarm;

    /// <summary>Creates each target by its name.</summary>
    public static IReadOnlyDictionary<string, Func<FuzzTarget>> All { get; } = new Dictionary<string, Func<FuzzTarget>>
    {
        ["http2"] = () => new Http2Target(),
        ["http1"] = () => new Http1Target(),
        ["json"] = () => new JsonTarget(),
        ["protobuf"] = () => new ProtobufTarget(),
        ["peer"] = () => new PeerTarget(),
        ["wal"] = () => new WalTarget(),
        ["bolt"] = () => new BoltTarget(),
        ["backup"] = () => new BackupTarget(),
        ["dns"] = () => new DnsTarget(),
        ["jwt"] = () => new JwtTarget(),
        ["x509"] = () => new CertificateTarget(),
    };

    /// <summary>Words of the format, which the fuzzer would rarely guess.</summary>
    public virtual IEnumerable<string> Words => [];

    /// <summary>The bytes that any input may allocate.</summary>
    protected virtual long FixedAllowance => 256 << 10;

    /// <summary>The bytes that each byte of the input may allocate in addition.</summary>
    protected virtual long AllowancePerByte => 256;

    /// <summary>Generates valid inputs.</summary>
    public abstract IEnumerable<byte[]> Seeds();

    /// <summary>Runs one input. Any exception is a finding.</summary>
    /// <returns>Whether the parser accepted the input.</returns>
    public bool Check(byte[] input)
    {
        if (!_isWarm)
        {
            // Static tables and buffer pools are filled once, which must not count against the first input.
            _isWarm = true;
            Seeds().ToList().ForEach(seed => Run(seed));
        }

        long before = GC.GetAllocatedBytesForCurrentThread();
        bool isAccepted = input.Length > 0 && Run(input);
        long allocated = GC.GetAllocatedBytesForCurrentThread() - before;
        long allowed = FixedAllowance + (AllowancePerByte * input.Length);
        Require(allocated <= allowed, $"allocated {allocated} bytes for {input.Length}, but the limit is {allowed}");
        return isAccepted;
    }

    /// <summary>Parses an input, which is never empty and must not be changed.</summary>
    /// <returns>Whether the parser accepted it.</returns>
    protected abstract bool Run(byte[] input);

    /// <summary>Reports a finding unless a condition holds.</summary>
    protected static void Require(bool condition, string problem)
    {
        if (!condition)
        {
            throw new FindingException(problem);
        }
    }

    /// <summary>Runs a parser, and returns false if it rejects the input with its documented exception.</summary>
    protected static bool Accepts<TRejection>(Action parse)
        where TRejection : Exception
    {
        try
        {
            parse();
            return true;
        }
        catch (TRejection)
        {
            return false;
        }
    }

    /// <summary>Turns a byte of the input into the number of bytes that arrive at a time. 0 means all.</summary>
    protected static int PieceSize(int choice) => choice == 0 ? 1 << 30 : choice;

    private sealed class FindingException(string message) : Exception(message);
}
