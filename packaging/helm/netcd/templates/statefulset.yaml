{{- $name := include "netcd.name" . }}
{{- $hasTls := ne (include "netcd.clientTls" .) "none" }}
{{- $isShared := include "netcd.sharesCertificate" . }}
{{- $hasPassword := (.Values.auth).existingSecret }}
{{- $flags := include "netcd.effectiveFlags" . | fromJson }}
{{- $needsTmp := true }}
{{- range .Values.extraVolumeMounts }}
{{- $needsTmp = and $needsTmp (ne (clean .mountPath) "/tmp") }}
{{- end -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "netcd.metadata" (list . "") | nindent 2 }}
spec:
  serviceName: {{ $name }}
  replicas: {{ .Values.replicas }}
  # No member is ready without a quorum, so the pods must start together.
  podManagementPolicy: Parallel
  # A rolling update would stop a pod while another one is down. The leader replaces outdated pods instead.
  updateStrategy:
    type: OnDelete
    rollingUpdate: null
  selector:
    matchLabels:
      {{- include "netcd.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "netcd.labels" . | nindent 8 }}
        {{- with .Values.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- with .Values.podAnnotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      {{- include "netcd.pod" . | nindent 6 }}
      # A member that is scaled away waits up to 90 seconds for its removal.
      terminationGracePeriodSeconds: 120
      topologySpreadConstraints:
        {{- $topologies := dict "nodes" "kubernetes.io/hostname" "zones" "topology.kubernetes.io/zone" }}
        {{- range $value, $key := $topologies }}
        - topologyKey: {{ $key }}
          maxSkew: 1
          whenUnsatisfiable: {{ get $.Values.spread $value }}
          labelSelector:
            matchLabels:
              {{- include "netcd.selector" $ | nindent 14 }}
        {{- end }}
      {{- if or $hasPassword .Values.envFrom }}
      # Helm cannot see into Secrets, and the server would run without authentication.
      initContainers:
        - name: check-password
          {{- include "netcd.container" . | nindent 10 }}
          command:
            - sh
            - -c
            - |
              requested=${NETCD_ROOT_PASSWORD+yes}$ETCD_ROOT_PASSWORD$ETCD_ROOT_PASSWORD_FILE
              if [ -n "$requested" ] && [ -z "$NETCD_ROOT_PASSWORD" ]; then
                echo "Authentication would be off. Set auth.existingSecret to a Secret with a non-empty password." >&2
                exit 1
              fi
          {{- with .Values.envFrom }}
          envFrom:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          {{- if $hasPassword }}
          env:
            - name: NETCD_ROOT_PASSWORD
              {{- include "netcd.password" . | nindent 14 }}
          {{- end }}
      {{- end }}
      containers:
        - name: etcd
          {{- include "netcd.container" . | nindent 10 }}
          command:
            {{- with .Values.leaderPriorities }}
            # All pods share this template, so each one picks its priority by its ordinal.
            - sh
            - -c
            - |
              case $MEMBER in
                {{- range $ordinal, $priority := . }}
                *-{{ $ordinal }}) priority={{ int64 $priority }} ;;
                {{- end }}
                *) priority=0 ;;
              esac
              exec "$0" "$@" --leader-priority=$priority
            {{- end }}
            - etcd
            {{- include "netcd.flags" . | nindent 12 }}
          envFrom:
            {{- with .Values.envFrom }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
            {{- if not (hasKey $flags "initial-cluster-state") }}
            # These keep the members from starting an empty cluster. The second exists only after a restore.
            - configMapRef: { name: {{ $name }}-formed, optional: true }
            - configMapRef: { name: {{ $name }}-restore, optional: true }
            {{- end }}
          env:
            - name: MEMBER
              valueFrom:
                fieldRef: { fieldPath: metadata.name }
            # These let `kubectl exec POD -- etcdctl ...` work without flags.
            - { name: ETCDCTL_ENDPOINTS, value: "{{ include "netcd.scheme" . }}://localhost:2379" }
            {{- if $hasTls }}
            - { name: ETCDCTL_CACERT, value: /tls/ca.crt }
            - { name: ETCDCTL_CERT, value: /tls/tls.crt }
            - { name: ETCDCTL_KEY, value: /tls/tls.key }
            {{- end }}
            {{- if $hasPassword }}
            - { name: ETCDCTL_USER, value: root }
            - name: ETCDCTL_PASSWORD
              {{- include "netcd.password" . | nindent 14 }}
            - name: NETCD_ROOT_PASSWORD
              {{- include "netcd.password" . | nindent 14 }}
            {{- end }}
            {{- with .Values.env }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - { name: client, containerPort: 2379 }
            - { name: peer, containerPort: 2380 }
            - { name: metrics, containerPort: 2381 }
          # A member is alive while it waits for a quorum or catches up, however long that takes.
          livenessProbe:
            httpGet: { path: /livez, port: metrics }
            failureThreshold: 8
            periodSeconds: 10
            timeoutSeconds: 10
          readinessProbe:
            httpGet: { path: /readyz, port: metrics }
            periodSeconds: 5
            timeoutSeconds: 10
          volumeMounts:
            - { name: data, mountPath: /var/lib/etcd }
            {{- if $needsTmp }}
            - { name: netcd-tmp, mountPath: /tmp }
            {{- end }}
            {{- if $hasTls }}
            - { name: tls, mountPath: /tls, readOnly: true }
            {{- end }}
            {{- if not $isShared }}
            - { name: peer-tls, mountPath: /peer-tls, readOnly: true }
            {{- end }}
            {{- if .Values.backup.keySecret }}
            - { name: backup-key, mountPath: /backup-key, readOnly: true }
            {{- end }}
            {{- if .Values.quotaRules }}
            - { name: netcd-quotas, mountPath: /quotas, readOnly: true }
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        {{- if $needsTmp }}
        # `etcdutl backup verify` restores into a temporary directory.
        - { name: netcd-tmp, emptyDir: {} }
        {{- end }}
        {{- if $hasTls }}
        - name: tls
          secret: { secretName: {{ include "netcd.serverSecret" . }}, defaultMode: 0440 }
        {{- end }}
        {{- if not $isShared }}
        - name: peer-tls
          secret: { secretName: {{ include "netcd.peerSecret" . }}, defaultMode: 0440 }
        {{- end }}
        {{- with .Values.backup.keySecret }}
        - name: backup-key
          secret: { secretName: {{ . }}, defaultMode: 0440 }
        {{- end }}
        {{- if .Values.quotaRules }}
        - name: netcd-quotas
          configMap: { name: {{ $name }}-quotas }
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        {{- include "netcd.volumeSpec" . | nindent 8 }}
