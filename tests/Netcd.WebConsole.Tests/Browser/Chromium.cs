using Microsoft.Playwright;

namespace Netcd.WebConsole.Tests.Browser;

/// <summary>The Chromium of this machine, started once for all tests of the page.</summary>
public sealed class Chromium : IAsyncLifetime
{
    /// <summary>How long a page may take to show what is expected, in milliseconds: much, for other tests run beside.</summary>
    private const int Patience = 30_000;

    private IPlaywright? _playwright;
    private IBrowser? _browser;

    /// <summary>
    /// The browser on the PATH, or null if there is none. The headless shell is preferred, because it has the same
    /// engine but does not draw a browser window around each page.
    /// </summary>
    public static string? Program { get; } =
        ((string[])["chromium-headless-shell", "chromium", "chromium-browser", "google-chrome"])
        .SelectMany(static name => (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator)
            .Select(folder => Path.Combine(folder, name)))
        .FirstOrDefault(File.Exists);

    /// <summary>Whether Back returns to the page in memory, as it does for users. Playwright disables that.</summary>
    internal bool HasBackForwardCache { get; init; }

    /// <inheritdoc/>
    public async Task InitializeAsync()
    {
        _playwright = await Playwright.CreateAsync();

        // Root cannot use the sandbox, and emulating a GPU is slower than drawing without one.
        string[] arguments = ["--no-sandbox", "--disable-gpu"];
        _browser = await _playwright.Chromium.LaunchAsync(new()
        {
            ExecutablePath = Program,
            Args = HasBackForwardCache ? [.. arguments, "--enable-bfcache"] : arguments,
            IgnoreDefaultArgs = HasBackForwardCache ? ["--disable-back-forward-cache"] : null,
        });
        Assertions.SetDefaultExpectTimeout(Patience);
    }

    /// <inheritdoc/>
    public async Task DisposeAsync()
    {
        await _browser!.DisposeAsync();
        _playwright!.Dispose();
    }

    /// <summary>A window of its own, which fails the test when the page has an error.</summary>
    internal async Task<ConsolePage> OpenAsync(
        string url, int width = 1280, ColorScheme colours = ColorScheme.Light, ClientCertificate? certificate = null)
    {
        IBrowserContext context = await _browser!.NewContextAsync(new()
        {
            BaseURL = url,
            ViewportSize = new() { Width = width, Height = 800 },
            ColorScheme = colours,
            ClientCertificates = certificate is null ? null : [certificate],

            // The browser does not know the CA of a test.
            IgnoreHTTPSErrors = url.StartsWith("https:", StringComparison.Ordinal),
        });
        context.SetDefaultTimeout(Patience);

        // Some errors, such as those of a ResizeObserver, reach only the window's own event.
        await context.AddInitScriptAsync("addEventListener('error', (event) => console.error(event.message))");
        return new ConsolePage(await context.NewPageAsync());
    }
}
