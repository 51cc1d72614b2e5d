{{- /* Refuses values that the schema allows, but with which the members would crash or ignore a setting. */}}
{{- $name := include "netcd.name" . }}
{{- $flags := include "netcd.effectiveFlags" . | fromJson }}
{{- $size := include "netcd.bytes" .Values.storage.size | int64 }}

{{- if not (regexMatch "^[a-z]([-a-z0-9]{0,50}[a-z0-9])?$" $name) }}
{{- fail (cat "The name" $name "must be a DNS label of at most 52 characters. Set fullnameOverride.") }}
{{- end }}
{{- $installed := include "netcd.installedName" . }}
{{- if and $installed (ne $installed $name) }}
{{- fail (cat "Under the new name" $name "the members would get empty volumes. Set fullnameOverride to" $installed) }}
{{- end }}

{{- range ((lookup "apps/v1" "StatefulSet" .Release.Namespace $name).spec).volumeClaimTemplates }}
{{- if ne (include "netcd.bytes" .spec.resources.requests.storage | int64) $size }}
{{- fail (cat "Kubernetes cannot change storage.size in a StatefulSet. Expand each claim, run `kubectl delete"
  "statefulset" $name "--cascade=orphan`, which leaves the pods running, and repeat this upgrade.") }}
{{- end }}
{{- end }}

{{- $quota := get $flags "quota-backend-bytes" | default (include "netcd.quotaVariable" .) }}
{{- if not (regexMatch "^-?[0-9]+$" $quota) }}
{{- fail "The server takes its quota in bytes. Set quotaBytes instead, which also takes a quantity." }}
{{- end }}
{{- if gt (mul $quota 5) (mul $size 4) }}
{{- fail (cat "A quota of" $quota "bytes is more than 80% of storage.size, so the volume could fill up first."
  "Lower quotaBytes, preferably to half of the volume, or raise storage.size.") }}
{{- end }}

{{- $mode := get $flags "auto-compaction-mode" }}
{{- if not (has $mode (list "periodic" "revision")) }}
{{- fail "--auto-compaction-mode must be periodic or revision." }}
{{- end }}
{{- if and (eq $mode "revision") (not (regexMatch "^[0-9]+$" (get $flags "auto-compaction-retention"))) }}
{{- fail "With --auto-compaction-mode=revision, set compactionRetention to a number of revisions." }}
{{- end }}
{{- if hasKey $flags "config-file" }}
{{- fail "With --config-file, the server would ignore all flags of the chart. Put the settings in extraArgs." }}
{{- end }}

{{- if and .Values.leaderPriorities (hasKey $flags "leader-priority") }}
{{- fail "leaderPriorities would override --leader-priority. Remove one of them." }}
{{- end }}
{{- if and .Values.quotaRules (ne (get $flags "quota-file") "/quotas/rules") }}
{{- fail "--quota-file in extraArgs would override quotaRules. Remove one of them." }}
{{- end }}
{{- /* A member does not start with an invalid rule. */}}
{{- $amount := "([0-9]+|[0-9]*[.]?[0-9]+[kmgt]i?)b?" }}
{{- $subject := `\s+("[^"]*"|'[^']*'|[^\s"'#]\S*)` }}
{{- $rate := printf "write[-_]rate=%s(/s)?" $amount }}
{{- $prefixRule := printf `prefix%s(\s+((bytes|keys)=%s|%s))+` $subject $amount $rate }}
{{- $userRule := printf `user%s(\s+(leases=%s|%s))+` $subject $amount $rate }}
{{- range .Values.quotaRules }}
{{- if not (regexMatch (printf `(?i)^\s*(%s|%s)?\s*(#.*)?$` $prefixRule $userRule) .) }}
{{- fail (printf "%q in quotaRules is not a rule such as: prefix /shop/ bytes=100MB keys=10000" .) }}
{{- end }}
{{- end }}

{{- $replacements := dict
  "ETCD_ROOT_PASSWORD" "auth.existingSecret" "ETCD_ROOT_PASSWORD_FILE" "auth.existingSecret"
  "ETCD_AUTO_COMPACTION_RETENTION" "compactionRetention"
  "ETCD_START_FROM_SNAPSHOT" "restore.snapshot" "ETCD_INIT_SNAPSHOT_FILENAME" "restore.snapshot"
  "ETCD_DISASTER_RECOVERY" "backup.to" "ETCD_CONFIG_FILE" "extraArgs" "ETCD_INITIAL_CLUSTER_STATE" "extraArgs" }}
{{- if .Values.leaderPriorities }}{{ $_ := set $replacements "ETCD_LEADER_PRIORITY" "leaderPriorities" }}{{ end }}
{{- range $flag, $_ := $flags }}
{{- $replacements = merge $replacements (dict (print "ETCD_" (upper $flag | replace "-" "_")) "extraArgs") }}
{{- end }}
{{- range .Values.env }}
{{- if hasKey $replacements .name }}
{{- fail (printf "%s in env would be ignored or conflict with a flag. Use %s." .name (get $replacements .name)) }}
{{- end }}
{{- end }}

{{- range $label, $_ := include "netcd.labels" . | fromYaml }}
{{- if or (hasKey ($.Values.podLabels | default dict) $label) (hasKey (($.Values.service).labels | default dict) $label)
}}
{{- fail (cat "The chart finds its objects by the label" $label "so remove it from podLabels and service.labels.") }}
{{- end }}
{{- end }}
{{- if hasKey ((.Values.service).annotations | default dict) "netcd/instance" }}
{{- fail "The chart finds its installation by the annotation netcd/instance, so remove it from service.annotations." }}
{{- end }}
{{- if and (.Values.service).nodePort (not (has .Values.service.type (list "NodePort" "LoadBalancer"))) }}
{{- fail "service.nodePort needs the service.type NodePort or LoadBalancer." }}
{{- end }}
{{- if and .Values.tls.serverSecret (eq (include "netcd.clientTls" .) "none") }}
{{- fail "tls.serverSecret has no effect with tls.clients=none. Remove one of them." }}
{{- end }}
{{- $auth := .Values.auth | default dict }}
{{- $isFenced := and .Values.networkPolicy.enabled .Values.networkPolicy.clients }}
{{- if not (or (get $flags "trusted-ca-file") $auth.existingSecret $isFenced $auth.allowNone) }}
{{- fail (cat "Every pod could read and change all keys. Set tls.clients=mutual, auth.existingSecret or"
  "networkPolicy.clients, or accept this with auth.allowNone=true.") }}
{{- end }}

{{- $restore := .Values.restore }}
{{- if and $restore.snapshot (or $restore.from $restore.keySecret) }}
{{- fail "restore.from and restore.keySecret are for continuous backups. Do not combine them with restore.snapshot." }}
{{- end }}
{{- if and (or $restore.from $restore.snapshot) (eq (get $flags "initial-cluster-state") "new") }}
{{- fail "Remove --initial-cluster-state=new from extraArgs, or a failed restore would end in an empty cluster." }}
{{- end }}
{{- $paths := dict "backup.to" (get $flags "backup-to") "restore.from" $restore.from
  "restore.snapshot" $restore.snapshot "--data-dir" (get $flags "data-dir") "--wal-dir" (get $flags "wal-dir") }}
{{- range $value, $path := $paths }}
{{- if hasPrefix "/" ($path | default "") }}
{{- $isMounted := false }}
{{- range append ($.Values.extraVolumeMounts | default list) (dict "mountPath" "/var/lib/etcd") }}
{{- if hasPrefix (print (clean .mountPath) "/") (print (clean $path) "/") }}
{{- $isMounted = or $isMounted (not .readOnly) (hasPrefix "restore." $value) }}
{{- end }}
{{- end }}
{{- if not $isMounted }}
{{- fail (cat $value "is" $path "but no usable volume is there. Add one to extraVolumes and extraVolumeMounts.") }}
{{- end }}
{{- end }}
{{- end }}
