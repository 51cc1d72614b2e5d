using System.Security.Cryptography;
using Netcd.Core.State.Auth;
using Netcd.Core.State.Auth.Passwords;
using Netcd.Core.State.Auth.Tokens;
using Netcd.Server.Hosting;
using Netcd.Server.Jwt;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;

namespace Netcd.Server.Startup.Parts;

/// <summary>Creates the token provider that <c>--auth-token</c> selects.</summary>
internal static class AuthTokenSettings
{
    /// <summary>
    /// Returns the provider, or null for simple tokens. Logs a warning for weak or unusable settings.
    /// </summary>
    /// <exception cref="MemberStartException">The flag or a key file cannot be used.</exception>
    public static IAuthTokens? Build(AuthOptions options, TimeProvider clock, ILog log)
    {
        if (options.BcryptCost != (ulong)options.UsableBcryptCost)
        {
            log.Warn("use default bcrypt cost instead of the invalid given cost", [("min-cost", Bcrypt.MinCost), ("max-cost", Bcrypt.MaxCost), ("default-cost", AuthOptions.DefaultBcryptCost), ("given-cost", options.BcryptCost)]);
        }

        switch (options.Token.Split(',')[0])
        {
            case "simple":
                log.Warn("simple token is not cryptographically signed");
                return null;
            case "":
                return new NoTokens();
            case "jwt":
                if (options.TokenTtl != new AuthOptions().TokenTtl)
                {
                    log.Warn("--auth-token-ttl has no effect on JSON Web Tokens; use the option ttl of --auth-token");
                }

                return Jwt(options.Token, clock, log);
            default:
                log.Warn("unknown token type", [("type", options.Token), ("error", "auth: invalid auth options")]);
                throw new MemberStartException(
                    $"auth: invalid auth options: --auth-token must be simple or jwt, not \"{options.Token}\"");
        }
    }

    /// <summary>Publishes what must be the same on all members, so that <c>doctor</c> can compare it.</summary>
    public static void Register(MetricRegistry metrics, IAuthTokens? tokens, Func<bool> isEnabled)
    {
        JwtKey? key = (tokens as JsonWebTokens)?.Key;
        string[] labels =
        [
            key?.Algorithm ?? (tokens is null ? "simple" : "none"),
            key is { PublicKey: [_, ..] bytes } ? Convert.ToHexStringLower(SHA256.HashData(bytes), 0, 8) : "",
        ];
        metrics.GaugesFrom(
            "netcd_auth_token_settings",
            "1 while authentication is enabled, with the method of --auth-token and a hash of its public key, if any.",
            ["method", "public_key"],
            () => isEnabled() ? [new(labels, 1)] : []);
    }

    private static JsonWebTokens Jwt(string text, TimeProvider clock, ILog log)
    {
        try
        {
            JwtOptions jwt = JwtOptions.Parse(text);
            if (jwt.UnknownOptions.Count > 0)
            {
                log.Warn("unknown JWT options", [("keys", jwt.UnknownOptions)]);
            }

            return new JsonWebTokens(jwt, clock, log);
        }
        catch (Exception e) when (e is FormatException or IOException or UnauthorizedAccessException or CryptographicException)
        {
            log.Error("problem loading JWT options", [("error", e.Message)]);
            throw new MemberStartException($"auth: invalid auth options: {e.Message}", e);
        }
    }
}
