namespace Netcd.Extensions.Configuration;

/// <summary>Describes an exception of the application without its message, which may quote a secret.</summary>
internal static class SettingsError
{
    private const int MaxNames = 5;

    /// <summary>Returns whether an exception names a setting as the one that the binder could not convert.</summary>
    public static bool Names(Exception error, string key) =>
        error.Message.Contains($" at '{key}' to type ", StringComparison.OrdinalIgnoreCase);

    /// <summary>Returns the exception's type, with the settings that it names or else those that changed.</summary>
    public static string Describe(
        Exception error, IDictionary<string, string?> before, IDictionary<string, string?> after)
    {
        string[] all = [.. after.Keys.Union(before.Keys, StringComparer.OrdinalIgnoreCase).Order()];
        string[] names = Array.FindAll(all, key => Names(error, key));
        if (names.Length == 0)
        {
            names = Array.FindAll(all, HasChanged);
        }

        string type = ((error as AggregateException)?.Flatten().InnerException ?? error).GetType().Name;
        string more = names.Length > MaxNames ? $" and {names.Length - MaxNames} more" : "";
        return names.Length == 0 ? type : $"{type} for {string.Join(", ", names.Take(MaxNames))}{more}";

        bool HasChanged(string key) =>
            !before.TryGetValue(key, out string? old) || !after.TryGetValue(key, out string? value) || old != value;
    }
}
