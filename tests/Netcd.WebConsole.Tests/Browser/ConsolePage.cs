using System.Collections.Concurrent;
using Microsoft.Playwright;
using Netcd.Processes;

namespace Netcd.WebConsole.Tests.Browser;

/// <summary>The page as somebody sees it who looks, types and clicks.</summary>
internal sealed class ConsolePage : IAsyncDisposable
{
    private readonly ConcurrentQueue<string> _errors = [];
    private TimeSpan _ahead;

    public ConsolePage(IPage page)
    {
        Page = page;
        page.Context.WebError += (_, error) => _errors.Enqueue(error.Error);
        page.Dialog += (_, dialog) =>
        {
            if (dialog.Type != DialogType.BeforeUnload)
            {
                _errors.Enqueue($"a script of the store ran: {dialog.Message}");
            }
        };
        page.Console += (_, message) =>
        {
            // The browser logs each request that fails, and many tests make one fail on purpose.
            if (message.Type == "error"
                && !message.Text.StartsWith("Failed to load resource", StringComparison.Ordinal))
            {
                _errors.Enqueue(message.Text);
            }
        };
    }

    /// <summary>The tab.</summary>
    public IPage Page { get; }

    /// <summary>The sentence on top.</summary>
    public ILocator Headline => Page.GetByRole(AriaRole.Heading, new() { Level = 1 });

    /// <summary>The tree of keys.</summary>
    public ILocator Tree => Page.GetByRole(AriaRole.Tree);

    /// <summary>Goes to a view.</summary>
    public Task GoAsync(string view) => Page.GotoAsync("/console" + view);

    public ILocator Button(string name) => Page.GetByRole(AriaRole.Button, new() { Name = name, Exact = true });

    public ILocator Link(string name) => Page.GetByRole(AriaRole.Link, new() { Name = name, Exact = true });

    public ILocator Item(string name) => Page.GetByRole(AriaRole.Treeitem, new() { Name = name });

    public ILocator Text(string text) => Page.GetByText(text);

    /// <summary>Presses a button that changes something, and allows changes.</summary>
    public async Task AllowAsync(string button)
    {
        await Button(button).ClickAsync();
        await Button("Allow changes").ClickAsync();
    }

    /// <summary>Fills in the sign-in form, and waits until the user is signed in.</summary>
    public async Task SignInAsync(string user, string password)
    {
        await Page.GetByLabel("User", new() { Exact = true }).FillAsync(user);
        await Page.GetByLabel("Password").FillAsync(password);
        await Button("Sign in").ClickAsync();
        await Assertions.Expect(Button("Sign out " + user)).ToBeVisibleAsync();
    }

    /// <summary>Advances the page's date, so that every poll is due, until an element appears or disappears.</summary>
    public Task PollUntilAsync(ILocator element, bool isShown = true) =>
        Poll.UntilAsync($"{element}", TimeSpan.FromSeconds(30), async () =>
        {
            await Page.Clock.SetFixedTimeAsync(DateTime.Now + (_ahead += TimeSpan.FromSeconds(15)));
            return await element.CountAsync() > 0 == isShown;
        });

    /// <summary>Closes the tab; throws when the page had an error.</summary>
    public async ValueTask DisposeAsync()
    {
        await Page.Context.CloseAsync();
        Assert.Empty(_errors);
    }
}
