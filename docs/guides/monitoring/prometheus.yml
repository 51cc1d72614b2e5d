# Prometheus for a cluster whose clients need certificates: `etcd init --user prometheus` creates the files below.
global:
  scrape_interval: 15s

rule_files: [alerts.yml]

scrape_configs:
  - job_name: etcd
    scheme: https
    tls_config:
      ca_file: tls/ca.crt
      cert_file: tls/client.crt
      key_file: tls/client.key
    static_configs:
      - targets: [127.0.0.1:2379, 127.0.0.2:2379, 127.0.0.3:2379]
