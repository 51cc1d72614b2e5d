using Netcd.Interop.Tests.Support;
using Netcd.TestSupport;

namespace Netcd.Interop.Tests.Auth;

/// <summary>The variables of Bitnami's image, which etcd ignores, take effect only at a bootstrap.</summary>
public sealed class RootPasswordVariableTests
{
    [ExtendedFact]
    public void A_left_over_password_stops_the_member_and_leaves_its_cluster_open()
    {
        string output = PrivateMounts.Run("""
            start; ctl put key value
            export ETCD_ROOT_PASSWORD=left-over
            check | grep -c 'error.*authentication is disabled'
            stop
            check >/dev/null || echo check fails
            start | grep -c 'authentication is disabled'
            ETCD_ROOT_PASSWORD= start; ctl get key --print-value-only; stop
            NETCD_IMAGE=yes start; ctl --user=root:left-over get key --print-value-only
            check >/dev/null; stop
            check >/dev/null; start
            """);

        Assert.Equal("OK\n1\ncheck fails\n1\nvalue\nvalue\n", output);
    }

    [ExtendedFact]
    public void An_empty_password_bootstraps_no_open_cluster_unless_that_is_allowed()
    {
        string output = PrivateMounts.Run("""
            export ETCD_ROOT_PASSWORD=
            check | grep -c 'error.*ALLOW_NONE_AUTHENTICATION'
            start | grep -c ALLOW_NONE_AUTHENTICATION
            start | grep -c ALLOW_NONE_AUTHENTICATION
            ETCD_ROOT_PASSWORD=secret start; ctl --user=root:secret put key value; stop
            start; ctl get key 2>&1 | grep -c '^Error.*user name is empty'; stop
            rm -r data
            ALLOW_NONE_AUTHENTICATION=yes start; ctl put key value
            """);

        Assert.Equal("1\n1\n1\nOK\n1\nOK\n", output);
    }
}
