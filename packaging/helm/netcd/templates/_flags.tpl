{{/* Not empty if clients and peers are served with the same Secret. */}}
{{- define "netcd.sharesCertificate" -}}
{{- if ne (include "netcd.clientTls" .) "none" }}
{{- if eq (include "netcd.serverSecret" .) (include "netcd.peerSecret" .) }}true{{ end }}
{{- end }}
{{- end }}

{{/* Values written for Bitnami's chart often set the quota with this variable. It replaces the default. */}}
{{- define "netcd.quotaVariable" -}}
{{- range .Values.env }}{{ if eq .name "ETCD_QUOTA_BACKEND_BYTES" }}{{ .value | default "" }}{{ end }}{{ end }}
{{- end }}

{{/* The server's flags, as a YAML list. */}}
{{- define "netcd.flags" -}}
{{- $name := include "netcd.name" . }}
{{- $scheme := include "netcd.scheme" . }}
{{- $quota := .Values.quotaBytes | default (div (include "netcd.bytes" .Values.storage.size) 2 | min 8589934592) }}
{{- $domain := include "netcd.domain" . }}
{{- $peerFiles := include "netcd.sharesCertificate" . | empty | ternary "/peer-tls" "/tls" }}
{{- /* A fourth and a fifth member join as learners, so scaling between 3 and 5 restarts no pod. */}}
{{- $initial := list }}
{{- range until (ternary 1 3 (eq (int .Values.replicas) 1)) }}
{{- $initial = append $initial (printf "%s-%d=https://%s-%d.%s:2380" $name . $name . $domain) }}
{{- end -}}
- --name=$(MEMBER)
- --data-dir=/var/lib/etcd/data
- --listen-client-urls={{ $scheme }}://0.0.0.0:2379
- --advertise-client-urls={{ $scheme }}://$(MEMBER).{{ $domain }}:2379
{{- if eq $scheme "https" }}
- --cert-file=/tls/tls.crt
- --key-file=/tls/tls.key
{{- end }}
{{- if eq (include "netcd.clientTls" .) "mutual" }}
- --trusted-ca-file=/tls/ca.crt
- --client-cert-auth
{{- end }}
- --listen-peer-urls=https://0.0.0.0:2380
- --initial-advertise-peer-urls=https://$(MEMBER).{{ $domain }}:2380
- --peer-cert-file={{ $peerFiles }}/tls.crt
- --peer-key-file={{ $peerFiles }}/tls.key
- --peer-trusted-ca-file={{ $peerFiles }}/ca.crt
- --peer-client-cert-auth
- --peer-cert-allowed-hostname=$(MEMBER).{{ $domain }}
- --listen-metrics-urls=http://0.0.0.0:2381
- --initial-cluster={{ join "," $initial }}
- --auto-join
- --statefulset={{ $name }}
- --auto-compaction-mode=periodic
- --auto-compaction-retention={{ include "netcd.scalar" .Values.compactionRetention }}
{{- if or .Values.quotaBytes (not (include "netcd.quotaVariable" .)) }}
- --quota-backend-bytes={{ include "netcd.bytes" $quota }}
{{- end }}
{{- if .Values.quotaRules }}
- --quota-file=/quotas/rules
{{- end }}
{{- with .Values.backup.to }}
- {{ printf "--backup-to=%s" . | quote }}
{{- end }}
{{- if .Values.backup.keySecret }}
- --backup-key-file=/backup-key/key
{{- end }}
{{- range .Values.extraArgs }}
- {{ quote . }}
{{- end }}
{{- end }}

{{/* The last value of each flag, as a JSON object. */}}
{{- define "netcd.effectiveFlags" -}}
{{- $flags := dict }}
{{- range include "netcd.flags" . | fromYamlArray }}
{{- $parts := trimPrefix "--" . | splitn "=" 2 }}
{{- $_ := set $flags $parts._0 ($parts._1 | default "") }}
{{- end }}
{{- toJson $flags }}
{{- end }}
