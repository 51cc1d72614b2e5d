namespace Netcd.Fuzz;

/// <summary>Shrinks a failing input. Unlike afl-tmin, it does not drift to a different failure.</summary>
internal static class Minimizer
{
    /// <summary>Removes or zeroes every part of an input that its exception does not depend on.</summary>
    /// <returns>The smaller input, or null if the input does not fail.</returns>
    public static byte[]? Minimize(FuzzTarget target, byte[] input)
    {
        if (FailureOf(target, input) is not { } failure)
        {
            return null;
        }

        for (int size = 1024; size > 0; size /= 2)
        {
            for (int at = (input.Length - 1) / size * size; at >= 0; at -= size)
            {
                int end = Math.Min(at + size, input.Length);

                // A database file is mostly padding, and trying each of its bytes would take minutes.
                if (size < 64 && input.Length > 1024 && !input.AsSpan(at..end).ContainsAnyExcept((byte)0))
                {
                    continue;
                }

                byte[] zeroed = [.. input[..at], .. new byte[end - at], .. input[end..]];
                byte[][] candidates = [[.. input[..at], .. input[end..]], zeroed];
                input = candidates.FirstOrDefault(each => FailureOf(target, each) == failure) ?? input;
            }
        }

        return input;
    }

    private static string? FailureOf(FuzzTarget target, byte[] input)
    {
        using var watchdog = new Watchdog();
        try
        {
            watchdog.Run(target, input);
            return null;
        }
        catch (Exception e)
        {
            // Deeper frames vary, because the runtime inlines methods once they are hot.
            Exception cause = e.GetBaseException();
            string? origin = cause.StackTrace?.Split('\n').FirstOrDefault(frame => frame.Contains(" Netcd."));
            return $"{cause.GetType()} {origin}";
        }
    }
}
