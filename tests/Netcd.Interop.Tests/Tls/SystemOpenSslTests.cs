using Netcd.Interop.Tests.Support;
using Netcd.TestSupport;

namespace Netcd.Interop.Tests.Tls;

/// <summary>The programs work with unusual installations of OpenSSL, or else name the cause.</summary>
public sealed class SystemOpenSslTests
{
    private const string Certificate = """
        openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=member -keyout key -out cert 2>/dev/null \
          -addext subjectAltName=DNS:localhost
        export ETCDCTL_CACERT=cert ETCDCTL_CERT=cert ETCDCTL_KEY=key

        """;

    private const string UseTls = """
        start --cert-file=cert --key-file=key --trusted-ca-file=cert
        ctl put key value
        ctl snapshot save backup.db 2>/dev/null
        $UTL snapshot restore backup.db --data-dir=restored 2>/dev/null
        """;

    private const string SecureUrl = "unixs://localhost:1";

    [ExtendedFact]
    public void FIPS_mode_without_its_provider_is_named_as_the_cause()
    {
        string output = PrivateMounts.Run(Certificate + UseTls + """

            stop
            printf '%s\n' openssl_conf=a [a] alg_section=b [b] default_properties=fips=yes >strict.cnf
            export OPENSSL_CONF=strict.cnf
            start --cert-file=cert --key-file=key || true
            check || true
            ctl get key || true
            $UTL snapshot restore backup.db --data-dir=again || true
            """, SecureUrl);

        Assert.True(output.Split("OpenSSL cannot start").Length - 1 == 4, output);
    }

    [ExtendedFact]
    public void TLS_and_S3_work_with_only_the_FIPS_provider()
    {
        // The network namespace keeps the AWS SDK away from any real service.
        string output = PrivateMounts.Run(Certificate + $$"""
            openssl fipsinstall -quiet -module "$NETCD_FIPS_PROVIDER" -out module.cnf
            printf '%s\n' openssl_conf=a ".include $PWD/module.cnf" [fips_sect] "module=$NETCD_FIPS_PROVIDER" \
              [a] providers=p alg_section=b [p] fips=fips_sect base=base [base] activate=1 \
              [b] default_properties=fips=yes >fips.cnf
            export OPENSSL_CONF=$PWD/fips.cnf
            if openssl md5 </dev/null >/dev/null 2>&1; then exit 1; fi
            {{UseTls}}
            mkdir -p s3/bucket
            unset "${!AWS_@}"
            export AWS_ACCESS_KEY_ID=access AWS_SECRET_ACCESS_KEY=secret AWS_ENDPOINT_URL=http://127.0.0.1:9000
            unshare --net bash -ec '
              trap "kill -9 \$(jobs -p)" EXIT
              ip link set lo up
              touch s3.log recorder.log
              "$NETCD_RCLONE" serve s3 s3 --addr 127.0.0.1:9000 --auth-key access,secret 2>s3.log &
              until grep -q "Starting s3 server" s3.log; do kill -0 $!; sleep 0.05; done
              "$CTL" backup s3://bucket/prod 2>recorder.log &
              until grep -q "saved a full backup" recorder.log; do
                if grep -iE "warn|error" recorder.log; then exit 1; fi
                kill -0 $!
                sleep 0.05
              done
              kill $!
              wait $! || { cat recorder.log; exit 1; }
              "$UTL" restore s3://bucket/prod --data-dir from-s3'
            ls from-s3
            """, SecureUrl);

        Assert.Contains("Backed up to revision 2\n", output);
        Assert.EndsWith("member\n", output);
    }

    [ExtendedFact]
    public void OpenSSL_4_is_used_if_there_is_no_other_version()
    {
        string output = PrivateMounts.Run(Certificate + $"""
            mkdir lib
            ln -s "$NETCD_OPENSSL4"/lib/lib*.so.4 lib
            for old in /usr/lib/*/libssl.so.[13]*; do mount --bind /dev/null $old; done
            export LD_LIBRARY_PATH=$PWD/lib
            {UseTls}
            grep -o 'libssl.*' /proc/$pid/maps | sort -u
            """, SecureUrl);

        Assert.EndsWith("libssl.so.4\n", output);
    }
}
