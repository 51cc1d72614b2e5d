namespace Netcd.Client.Leases;

/// <summary>Remembers the lease that the client created for each key with a time to live. Thread-safe.</summary>
internal sealed class KeyLeases
{
    // A forgotten lease expires by itself, so the table may simply start over when it is full.
    private const int MaxBytes = 4 << 20;
    private const int BytesPerEntry = 100;

    private readonly Dictionary<EtcdBytes, long> _leases = [];
    private long _bytes;

    /// <summary>Records a key's new lease, and returns its previous lease or 0.</summary>
    public long Exchange(EtcdBytes key, long lease)
    {
        lock (_leases)
        {
            if (_bytes > MaxBytes)
            {
                _leases.Clear();
                _bytes = 0;
            }

            _bytes += _leases.TryGetValue(key, out long previous) ? 0 : BytesPerEntry + key.Bytes.Length;
            _leases[key] = lease;
            return previous;
        }
    }
}
