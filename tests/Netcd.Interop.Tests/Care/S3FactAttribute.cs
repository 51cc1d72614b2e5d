namespace Netcd.Interop.Tests.Care;

/// <summary>A fact that needs an <see cref="S3Server"/>; in CI there must be one.</summary>
internal sealed class S3FactAttribute : FactAttribute
{
    public S3FactAttribute() =>
        Skip = NetcdServer.SkipReason ?? (Environment.GetEnvironmentVariable("CI") == "true" || S3Server.Program is not null ? null : "NETCD_RCLONE does not name rclone 1.65 or newer");
}
