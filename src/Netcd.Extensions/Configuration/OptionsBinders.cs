using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Netcd.Extensions.Configuration;

/// <summary>Finds the options that an application binds to its configuration.</summary>
internal static class OptionsBinders
{
    /// <summary>Returns an action for each set of options, which creates and validates a new instance.</summary>
    public static Action[] Find(IServiceCollection registered, IServiceProvider services) =>
    [
        .. registered
            .Where(static service => !service.IsKeyedService && service.ServiceType.IsConstructedGenericType
                && service.ServiceType.GetGenericTypeDefinition() == typeof(IOptionsChangeTokenSource<>))
            .Select(service => (Type: service.ServiceType.GenericTypeArguments[0], Name: NameOf(service, services)))
            .Distinct()
            .Select(options => (Action)(() => Create(services, options.Type, options.Name))),
    ];

    private static string NameOf(ServiceDescriptor service, IServiceProvider services) =>
        ((service.ImplementationInstance ?? service.ImplementationFactory?.Invoke(services))
            as IOptionsChangeTokenSource<object>)?.Name ?? Options.DefaultName;

    /// <summary>Uses a snapshot, because a monitor would stay subscribed and throw at later changes.</summary>
    [UnconditionalSuppressMessage("AOT", "IL3050", Justification = "Options are classes, which share generic code.")]
    [UnconditionalSuppressMessage("Trimming", "IL2067", Justification = "Using the options keeps their constructor.")]
    [UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "Using the options keeps their constructor.")]
    [UnconditionalSuppressMessage("Trimming", "IL2071", Justification = "Using the options keeps their constructor.")]
    private static void Create(IServiceProvider services, Type type, string name)
    {
        AsyncServiceScope scope = services.CreateAsyncScope();
        try
        {
            Type snapshot = typeof(IOptionsSnapshot<>).MakeGenericType(type);
            ((IOptionsSnapshot<object>)scope.ServiceProvider.GetRequiredService(snapshot)).Get(name);
        }
        finally
        {
            scope.DisposeAsync().AsTask().GetAwaiter().GetResult();
        }
    }
}
