using Netcd.Etcd.Tests.Reference;
using Netcd.TestSupport;

namespace Netcd.CommandLine.Tests.Reference;

public sealed class ReferencePageTests
{
    private const string EtcdctlIntroduction = $"""
        # etcdctl

        {ReferencePage.Notice}

        `etcdctl` is the command-line client for netcd and etcd. `etcdctl COMMAND --help` prints the same information.

        You can also set each global flag with an environment variable: `ETCDCTL_ENDPOINTS` sets `--endpoints`. A flag
        overrides its variable. With `ETCDCTL_API=2`, `etcdctl` has the commands of the
        [v2 API](classic.md) instead of those below.

        As in etcd, connections go through the proxy in `HTTPS_PROXY`, even without TLS, unless the address is a
        loopback address or is listed in `NO_PROXY`. Metrics and v2 requests without TLS use `HTTP_PROXY`.

        | Exit status | Meaning |
        |---|---|
        | 0 | Success |
        | 1 | Any failure that has no status of its own |
        | 2 | The connection could not be set up or was lost |
        | 3 | The input is invalid |
        | 4 | A value or output format is not supported |
        | 5 | The command was interrupted |
        | 6 | Reading or writing failed |
        | 128 | The arguments are invalid |

        ## JSON output

        With `-w json`, etcd's commands print etcd's JSON, whose IDs are decimal. Arguments need them in hexadecimal.
        netcd's own commands print one line with the following fields, and later releases may add more. Keys and values
        are base64, and sizes are bytes.

        | Command | Output |
        |---|---|
        | `auth apply` | `changed`, `dryRun`, `isComplete`, and `changes`: the lines of the difference |
        | `ls` | `entries`: a list of `name`, `key`, `isPrefix`, and for a prefix the `count` of its keys |
        | `member can-stop` | `member`, `canStop`, `summary`, and `problems`: a sentence for each unfit voter |
        | `diff` | `changes`: a list of `kind`, `key`, and `before` and `after` with `mod_revision` and `value` |
        | `throttle` | A list of `user`, `address`, `rate` (0 is blocked), `expiresInMs`, `members` (names) |
        | `top` | A list with one entry for each member |
        | `top --by`, `doctor`, `history` | The [console's](console.md#api) `load`, `overview` and `history` |

        In `diff`, `kind` is `created`, `changed` or `deleted`, and a side without the key is omitted.
        An entry of `top` has `endpoint`, `name` and `errors`. If the member responds, it also has `memberID` (decimal),
        `version`, `role`, `term`, `index`, `applied`, `dbSize` and `dbSizeInUse`, and, where they are known,
        `release` (empty for etcd), `leaderPriority`, and `requests`, `reads` and `writes` per second. `du` has the
        [same fields](etcdutl.md#json-output) as in `etcdutl`. If there are any, it adds `leases` (`user`, `leases`)
        and `quotas` (`kind`, `name`, `resource`, `limit`, `used`).
        netcd's other commands print text only.

        """;

    private const string EtcdutlIntroduction = $"""
        # etcdutl

        {ReferencePage.Notice}

        `etcdutl` works on data directories, snapshot files and backups without a server. Stop a member before you run a
        command on its data directory. `etcdutl COMMAND --help` prints the same information as this page.

        ## JSON output

        With `-w json`, netcd's own commands print one line with the following fields, and later releases may add more.
        IDs are hexadecimal strings, and sizes are bytes.

        - **`backup list`** prints a list with an entry for each full copy: `timeline`, `clusterID`, `memberID`,
          `firstRevision`, `lastRevision`, `dbSize`, `lacksFile`, `neverExpires`, `keptBytes` (the size of a timeline
          that never expires), and `periods`, a list of the times that you can restore (`from` and `to`, in RFC 3339).
        - **`du`** prints `total`, `entries`, `mostHistory`, `omitted` and `isEstimate`. `total` and each element of the
          two lists have `name` (base64), `isPrefix`, `keys`, `liveBytes`, `historyBytes` and `revisions`.
        - **`recover`** prints `best` (a path), `complete`, and `directories`, a list of `path`, `memberID`, `name`,
          `lastTerm`, `lastIndex`, `commitIndex` and `problem`.
        - **`verify`** prints `memberID`, `clusterID`, `storageVersion`, `term`, `snapshotIndex`, `commitIndex`,
          `lastIndex`, `consistentIndex`, `revision`, `compactRevision`, `hashKV`, and `problems`, a list of strings.

        """;

    [Fact]
    public void The_flags_page_is_up_to_date() => ReferencePage.Verify("flags.md", FlagsPage.Write());

    [Fact]
    public void The_etcdctl_page_is_up_to_date() =>
        ReferencePage.Verify("etcdctl.md", EtcdctlIntroduction + ToolPage.Write(Etcdctl.CommandTable.Root));

    [Fact]
    public void The_etcdutl_page_is_up_to_date() =>
        ReferencePage.Verify("etcdutl.md", EtcdutlIntroduction + ToolPage.Write(Etcdutl.CommandTable.Root));
}
