using Microsoft.Extensions.Configuration;
using Netcd.Testing;

namespace Netcd.Extensions.Tests;

/// <summary>Standard error belongs to the whole process, so this class runs alone.</summary>
[Collection(nameof(StandardErrorTests))]
[CollectionDefinition(nameof(StandardErrorTests), DisableParallelization = true)]
public sealed class StandardErrorTests
{
    [Fact]
    public async Task Without_a_log_or_a_listener_a_problem_goes_to_standard_error()
    {
        await using InMemoryEtcd cluster = await InMemoryEtcd.StartAsync();
        await cluster.Members[0].KillAsync();
        TextWriter original = Console.Error;
        using var errors = new StringWriter();
        Console.SetError(errors);
        try
        {
            using var settings = new ConfigurationManager();
            settings.AddEtcd("away/", options =>
            {
                options.Client = () => cluster.CreateClient();
                (options.Optional, options.StartTimeout) = (true, TimeSpan.Zero);
            });
        }
        finally
        {
            Console.SetError(original);
        }

        Assert.Contains("The configuration \"away/\" cannot be read", errors.ToString());
    }
}
