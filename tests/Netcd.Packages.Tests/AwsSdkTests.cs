using Netcd.TestSupport;

namespace Netcd.Packages.Tests;

/// <summary>The packages leave the choice of the AWS SDK to the application.</summary>
[Collection(nameof(UserMachine))]
public sealed class AwsSdkTests(UserMachine machine)
{
    [ExtendedFact]
    public void A_single_file_with_SDK_3_backs_up_to_S3() => Check("AWSSDK.Core", "3.7.500.5", isSingleFile: true);

    [ExtendedFact]
    public void An_application_with_SDK_4_backs_up_to_S3() =>
        Check("AWSSDK.S3", UserMachine.RestoredVersion("AWSSDK.S3"), isSingleFile: false);

    private void Check(string package, string version, bool isSingleFile)
    {
        string app = Directory.CreateDirectory(machine[$"aws-{version}"]).FullName;
        File.Copy(
            Path.Join(RepositoryPaths.Root, "tests/Netcd.Packages.Tests/testdata/S3Application.cs"),
            Path.Join(app, "Program.cs"));
        File.WriteAllText(Path.Join(app, "app.csproj"), $"""
            <Project Sdk="Microsoft.NET.Sdk.Web">
              <PropertyGroup>
                <TargetFramework>net10.0</TargetFramework>
                <ImplicitUsings>enable</ImplicitUsings>
                <TreatWarningsAsErrors>true</TreatWarningsAsErrors>
                <PublishSingleFile>{isSingleFile}</PublishSingleFile>
                <SelfContained>false</SelfContained>
                <EnableRuntimePackDownload>false</EnableRuntimePackDownload>
              </PropertyGroup>
              <ItemGroup>
                <PackageReference Include="Netcd.Testing" Version="{UserMachine.Version}" />
                <PackageReference Include="{package}" Version="{version}" />
              </ItemGroup>
            </Project>
            """);
        machine.Dotnet("publish", app, "--output", $"{app}/out");

        // Code of the SDK runs only where it cannot reach a metadata service.
        const string Script = """ip link set lo up && unset "${!AWS_@}" && HOME=$0 exec "$0/out/app" "$0/data" """;
        CommandResult result = ProcessRunner.Run(
            "unshare", ["--map-root-user", "--net", "bash", "-c", Script, app], TimeSpan.FromMinutes(2));

        Assert.True(result.ExitCode == 0, result.StderrText);
        Assert.Equal($"SDK {version[0]}\nAWS4-HMAC-SHA256 Credential=test\n", result.StdoutText);
    }
}
