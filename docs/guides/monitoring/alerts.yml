# Alerts for a cluster of netcd or etcd. The job is called "etcd", as in prometheus.yml.
groups:
  - name: etcd
    rules:
      - alert: EtcdMemberDown
        expr: up{job="etcd"} == 0
        for: 3m
        labels: { severity: warning }
        annotations:
          summary: "etcd member {{ $labels.instance }} is not responding"
          description: "The cluster keeps serving while a majority of its members is up. Restart or replace the member."

      - alert: EtcdNoMajority
        expr: sum by (job) (up{job="etcd"}) < floor(count by (job) (up{job="etcd"}) / 2) + 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The etcd cluster has lost its quorum"
          description: "Writes fail until a majority of the members is up. If they are lost, restore a backup."

      - alert: EtcdNoLeader
        expr: etcd_server_has_leader{job="etcd"} == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "etcd member {{ $labels.instance }} has no leader"
          description: "It cannot serve writes or linearizable reads. Its log output names the missing members."

      - alert: EtcdLeaderChanges
        expr: increase(etcd_server_leader_changes_seen_total{job="etcd"}[15m]) >= 4
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The etcd leader changes frequently"
          description: >-
            {{ $labels.instance }} has seen {{ $value | humanize }} leader changes in 15 minutes. Check the disks, the
            CPU load and the network between members.

      - alert: EtcdSlowDisk
        expr: histogram_quantile(0.99, sum by (instance, le) (rate(etcd_disk_wal_fsync_duration_seconds_bucket{job="etcd"}[5m]))) > 0.1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The disk of etcd member {{ $labels.instance }} is slow"
          description: "The p99 WAL sync time is {{ $value | humanizeDuration }}. It should be below 10 ms."

      - alert: EtcdFailedProposals
        expr: rate(etcd_server_proposals_failed_total{job="etcd"}[15m]) > 0.01
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "Writes are failing on etcd member {{ $labels.instance }}"
          description: "The usual causes are leader changes and a lost quorum."

      - alert: EtcdDatabaseNearlyFull
        expr: etcd_mvcc_db_total_size_in_bytes{job="etcd"} / etcd_server_quota_backend_bytes{job="etcd"} > 0.8
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The database of etcd member {{ $labels.instance }} is {{ $value | humanizePercentage }} full"
          description: "At 100%, the cluster rejects writes. Compact and defragment, or raise --quota-backend-bytes."

      - alert: EtcdQuotaNearlyReached
        expr: >-
          max by (job, kind, name, resource) (netcd_quota_used{job="etcd"} / (netcd_quota_limit{job="etcd"} > 0)) > 0.8
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The etcd {{ $labels.kind }} {{ $labels.name }} is near its {{ $labels.resource }} quota"
          description: "It uses {{ $value | humanizePercentage }}, and is refused above 100%. See `etcdctl du`."

      - alert: EtcdDatabaseFragmented
        expr: etcd_mvcc_db_total_size_in_use_in_bytes{job="etcd"} / etcd_mvcc_db_total_size_in_bytes{job="etcd"} < 0.5 and etcd_mvcc_db_total_size_in_bytes{job="etcd"} > 500e6
        for: 1h
        labels: { severity: info }
        annotations:
          summary: "Half of the database file of etcd member {{ $labels.instance }} is free space"
          description: "Run `etcdctl defrag` to release the free space."

      - alert: EtcdFewFileDescriptors
        expr: process_open_fds{job="etcd"} / process_max_fds{job="etcd"} > 0.8
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "etcd member {{ $labels.instance }} is running out of file descriptors"
          description: "New clients are refused at the limit. Raise LimitNOFILE, or look for clients that do not close connections."

      - alert: EtcdCertificateExpiresSoon
        expr: netcd_certificate_file_expiry_timestamp_seconds{job="etcd"} - time() < 21 * 86400
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "A certificate of etcd member {{ $labels.instance }} expires within three weeks"
          description: "It belongs to --{{ $labels.flag }}. Run `etcdctl doctor` for the remedy."

      - alert: EtcdCertificateExpiring
        expr: netcd_certificate_file_expiry_timestamp_seconds{job="etcd", flag!~".*auto-tls"} - time() < 7 * 86400
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "A certificate of etcd member {{ $labels.instance }} expires within a week, or has expired"
          description: "Replace the file that --{{ $labels.flag }} names. The member needs no restart."

      - alert: EtcdClientLockedOut
        expr: netcd_client_locked_out{job="etcd"} == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "etcd member {{ $labels.instance }} keeps rejecting the certificate of a client"
          description: "`etcdctl doctor` names the client if you run it as root. Give it a current certificate."

      - alert: EtcdBackupFailing
        expr: netcd_backup_failing{job="etcd"} == 1 or netcd_backup_lag_seconds{job="etcd"} > 300
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The continuous backup of etcd member {{ $labels.instance }} is failing or far behind"
          description: >-
            The member logs the cause. The backup catches up automatically once the backup location is available again.

      - alert: EtcdBackupRemoved
        expr: >-
          max by (job) (netcd_backup_setting_removed{job="etcd"}) == 1
          and on (job) time() - max by (job) (netcd_last_backup_timestamp_seconds{job="etcd"}) > 86400
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "The etcd cluster had a continuous backup, and now has none"
          description: "Set --backup-to again. `etcdctl doctor` says what to do if you have removed it on purpose."

      - alert: EtcdBackupNotProven
        expr: >-
          time() - netcd_backup_proof_timestamp_seconds{job="etcd"}
          > 2 * (netcd_backup_proof_interval_seconds{job="etcd"} > 0) + 3600
        for: 2h
        labels: { severity: warning }
        annotations:
          summary: "The backup of etcd member {{ $labels.instance }} has not been restored for too long"
          description: "Its regular proof does not succeed. Run `etcdctl doctor` for the cause."

      - alert: EtcdBackupDamaged
        expr: increase(netcd_backup_losses_total{job="etcd"}[1d]) > 0
        labels: { severity: warning }
        annotations:
          summary: "The backup of etcd member {{ $labels.instance }} was incomplete or damaged"
          description: "The member writes a new full copy. `etcdctl doctor` names the revisions that may be lost."

      - alert: EtcdBackupKeyChanged
        expr: increase(netcd_backup_key_changes_total{job="etcd"}[1d]) > 0
        labels: { severity: warning }
        annotations:
          summary: "The backup key of etcd member {{ $labels.instance }} has changed"
          description: "Earlier backups need the old key, so keep both. `etcdctl doctor` names those backups."

      - alert: EtcdOverloaded
        expr: >-
          rate(netcd_queue_wait_seconds_sum{job="etcd"}[5m]) > 10
          or rate(netcd_queue_refused_requests_total{job="etcd"}[5m]) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Requests keep waiting in the {{ $labels.queue }} queue of etcd member {{ $labels.instance }}"
          description: "The heaviest clients are being delayed. Reduce their load, or give the member more resources."

      - alert: EtcdDamagedData
        expr: >-
          netcd_database_damaged_pages{job="etcd"} > 0 or netcd_database_repairing{job="etcd"} == 1
          or netcd_damaged_files_set_aside{job="etcd"} > 0 or increase(netcd_scrub_findings_total{job="etcd"}[1d]) > 0
        labels: { severity: warning }
        annotations:
          summary: "etcd member {{ $labels.instance }} has found damaged data"
          description: "Check its disk. Run `etcdctl doctor` to see whether the member has repaired itself."

      - alert: EtcdDivergentMember
        expr: netcd_divergent_member{job="etcd"} == 1
        labels: { severity: critical }
        annotations:
          summary: "etcd member {{ $labels.member_id }} has different keys than the other members"
          description: "Run `etcdctl doctor` for the next steps. ID 0 means that no majority agrees."

      - alert: EtcdAccessDiffers
        expr: netcd_access_differs{job="etcd"} > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "etcd member {{ $labels.instance }} has other users or roles than another member"
          description: "Its log names them. Delete each of them, and add it again with its grants."

      - alert: EtcdDivergentDataKept
        expr: netcd_set_aside_bytes{job="etcd", state="divergent"} >= 0
        labels: { severity: critical }
        annotations:
          summary: "etcd member {{ $labels.instance }} had different keys, and keeps that database"
          description: >-
            {{ $labels.path }} may have the only copy of some writes. `etcdctl doctor` shows how to compare it and to
            restore from it. This alert ends when you move the file to other storage.
