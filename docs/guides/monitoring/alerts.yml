# Alerts for a cluster of netcd or etcd. The job is called "etcd", as in prometheus.yml.
groups:
  - name: etcd
    rules:
      - alert: EtcdMemberDown
        expr: up{job="etcd"} == 0
        for: 3m
        labels: { severity: warning }
        annotations:
          summary: "etcd member {{ $labels.instance }} does not answer"
          description: "The cluster serves as long as a majority is there. Start the member, or replace it."

      - alert: EtcdNoMajority
        expr: sum by (job) (up{job="etcd"}) < floor(count by (job) (up{job="etcd"}) / 2) + 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "A majority of the etcd members is missing"
          description: "Nothing can be written until enough of them are back; if they are lost, restore a backup."

      - alert: EtcdNoLeader
        expr: etcd_server_has_leader{job="etcd"} == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "etcd member {{ $labels.instance }} has no leader"
          description: "It answers no writes and no linearizable reads. Its log names the members that are missing."

      - alert: EtcdLeaderChanges
        expr: increase(etcd_server_leader_changes_seen_total{job="etcd"}[15m]) >= 4
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "etcd changes its leader again and again"
          description: "Seen {{ $value | humanize }} times in 15 minutes by {{ $labels.instance }}. Look at disks, processors and the network between members."

      - alert: EtcdSlowDisk
        expr: histogram_quantile(0.99, sum by (instance, le) (rate(etcd_disk_wal_fsync_duration_seconds_bucket{job="etcd"}[5m]))) > 0.1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The disk of etcd member {{ $labels.instance }} is slow"
          description: "One sync of the log in a hundred takes {{ $value | humanizeDuration }} or longer; 10 ms are good."

      - alert: EtcdFailedProposals
        expr: rate(etcd_server_proposals_failed_total{job="etcd"}[15m]) > 0.01
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "Writes fail at etcd member {{ $labels.instance }}"
          description: "Usually because the leader changes or a majority is not reached."

      - alert: EtcdDatabaseNearlyFull
        expr: etcd_mvcc_db_total_size_in_bytes{job="etcd"} / etcd_server_quota_backend_bytes{job="etcd"} > 0.8
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The database of etcd member {{ $labels.instance }} is {{ $value | humanizePercentage }} full"
          description: "At 100 % writes are refused. Compact and defragment, or raise --quota-backend-bytes."

      - alert: EtcdDatabaseFragmented
        expr: etcd_mvcc_db_total_size_in_use_in_bytes{job="etcd"} / etcd_mvcc_db_total_size_in_bytes{job="etcd"} < 0.5 and etcd_mvcc_db_total_size_in_bytes{job="etcd"} > 500e6
        for: 1h
        labels: { severity: info }
        annotations:
          summary: "Half of the database file of etcd member {{ $labels.instance }} is free space"
          description: "`etcdctl defrag` gives it back."

      - alert: EtcdFewFileDescriptors
        expr: process_open_fds{job="etcd"} / process_max_fds{job="etcd"} > 0.8
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "etcd member {{ $labels.instance }} runs out of file descriptors"
          description: "New clients are refused at the limit. Raise LimitNOFILE, or look for clients that do not close connections."

      - alert: EtcdBackupFailing
        expr: netcd_backup_failing{job="etcd"} == 1 or netcd_backup_lag_seconds{job="etcd"} > 300
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The continuous backup of etcd member {{ $labels.instance }} fails or is far behind"
          description: "The member's log says why. It catches up by itself when the store works again."
