{{- /*
The restore is a Job and not an init container, because an init container would run again after a lost volume and bring
the old data back beside the running cluster.
*/}}
{{- $name := include "netcd.name" . }}
{{- $source := .Values.restore.from | default .Values.restore.snapshot }}
{{- if gt (int .Values.replicas) 0 }}
{{- if $source }}
{{- fail "A restore needs replicas=0. When its Job has succeeded, clear the restore values and raise replicas." }}
{{- end }}
{{- $job := lookup "batch/v1" "Job" .Release.Namespace (printf "%s-restore" $name) }}
{{- if and $job (not (dig "status" "succeeded" 0 $job)) }}
{{- fail (printf "The Job %s-restore has not succeeded, so the members would have no data. Check its log." $name) }}
{{- end }}
{{- else if $source }}
{{- $url := printf "https://%s-0.%s:2380" $name (include "netcd.domain" .) -}}
# This outlives the Job and forbids the members to bootstrap. If the restore fails or its volume is lost, they wait
# instead of starting an empty cluster. Unlike a lookup, it also works with `helm template`.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "netcd.metadata" (list . "-restore") | nindent 2 }}
  annotations:
    {{- include "netcd.keep" . | nindent 4 }}
data:
  ETCD_INITIAL_CLUSTER_STATE: existing
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-{{ $name }}-0
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "netcd.labels" . | nindent 4 }}
  annotations:
    {{- include "netcd.keep" . | nindent 4 }}
spec:
  {{- include "netcd.volumeSpec" . | nindent 2 }}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "netcd.metadata" (list . "-restore") | nindent 2 }}
spec:
  backoffLimit: 0
  template:
    {{- with .Values.podLabels }}
    metadata:
      labels:
        {{- toYaml . | nindent 8 }}
    {{- end }}
    spec:
      {{- include "netcd.pod" . | nindent 6 }}
      restartPolicy: Never
      containers:
        - name: restore
          {{- include "netcd.container" . | nindent 10 }}
          command:
            - etcdutl
            {{- if .Values.restore.snapshot }}
            - snapshot
            {{- end }}
            - restore
            - {{ quote $source }}
            - --data-dir=/var/lib/etcd/data
            - --name={{ $name }}-0
            - --initial-advertise-peer-urls={{ $url }}
            - --initial-cluster={{ $name }}-0={{ $url }}
            {{- if .Values.restore.keySecret }}
            - --key-file=/backup-key/key
            {{- end }}
            {{- range .Values.restore.args }}
            - {{ quote . }}
            {{- end }}
          {{- with .Values.env }}
          env:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          {{- with .Values.envFrom }}
          envFrom:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          volumeMounts:
            - { name: data, mountPath: /var/lib/etcd }
            {{- if .Values.restore.keySecret }}
            - { name: backup-key, mountPath: /backup-key, readOnly: true }
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - name: data
          persistentVolumeClaim: { claimName: data-{{ $name }}-0 }
        {{- with .Values.restore.keySecret }}
        - name: backup-key
          secret: { secretName: {{ . }}, defaultMode: 0440 }
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
{{- end }}
