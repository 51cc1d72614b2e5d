{{- if .Values.monitoring.enabled }}
{{- /* The alerts count the members of a job, so every release needs a job name of its own. */}}
{{- $job := printf "%s/%s" .Release.Namespace (include "netcd.name" .) -}}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  {{- include "netcd.monitoringMetadata" . | nindent 2 }}
spec:
  selector:
    matchLabels:
      {{- include "netcd.selector" . | nindent 6 }}
  podMetricsEndpoints:
    - port: metrics
      relabelings:
        - { targetLabel: job, replacement: {{ quote $job }} }
        - { targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name] }
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "netcd.monitoringMetadata" . | nindent 2 }}
spec:
  {{- $alerts := .Files.Get "files/alerts.yml" | replace "job=\"etcd\"" (printf "job=%q" $job) | fromYaml }}
  groups:
    {{- toYaml $alerts.groups | nindent 4 }}
    {{- with int .Values.replicas }}
    # A Pending pod has no address and is therefore no target, so these rules compare with the number of replicas.
    - name: etcd-pods
      rules:
        - alert: EtcdPodsMissing
          expr: (count(up{job={{ quote $job }}}) or vector(0)) < {{ . }}
          for: 3m
          labels: { severity: warning, job: {{ quote $job }}, namespace: {{ quote $.Release.Namespace }} }
          annotations:
            summary: Some etcd pods of {{ $job }} are not running
            description: Look for Pending pods, and check their events, nodes and volumes.
        - alert: EtcdTooFewPodsForQuorum
          expr: (sum(up{job={{ quote $job }}}) or vector(0)) < {{ div . 2 | add1 }}
          for: 1m
          labels: { severity: critical, job: {{ quote $job }}, namespace: {{ quote $.Release.Namespace }} }
          annotations:
            summary: Too few etcd pods of {{ $job }} are up for a quorum
            description: Writes fail until a majority of the pods is up. Check their events, nodes and volumes.
    {{- end }}
{{- end }}
