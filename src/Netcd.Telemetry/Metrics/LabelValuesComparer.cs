namespace Netcd.Telemetry.Metrics;

/// <summary>Compares the label values of two series ordinally, one label after another.</summary>
internal sealed class LabelValuesComparer : IEqualityComparer<string[]>, IComparer<string[]>
{
    public static readonly LabelValuesComparer Instance = new();

    public int Compare(string[]? x, string[]? y)
    {
        ReadOnlySpan<string> first = x;
        ReadOnlySpan<string> second = y;
        int same = first.CommonPrefixLength(second);
        return same < Math.Min(first.Length, second.Length)
            ? string.CompareOrdinal(first[same], second[same])
            : first.Length - second.Length;
    }

    public bool Equals(string[]? x, string[]? y) => Compare(x, y) == 0;

    public int GetHashCode(string[] obj)
    {
        HashCode hash = default;
        foreach (string value in obj)
        {
            hash.Add(value);
        }

        return hash.ToHashCode();
    }
}
