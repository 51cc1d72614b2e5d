{{/*
`helm upgrade --reuse-values` does not apply the defaults of a newer chart, so the templates must accept the absence of
every value that the chart of 0.2.0 lacks.
*/}}

{{/*
The name of the StatefulSet, from which the selector and all other names derive. A dependency shares the release name
with its parent, so it appends its own name or alias. One that was installed without that suffix keeps its name.
*/}}
{{- define "netcd.name" -}}
{{- if .Values.fullnameOverride }}
{{- .Values.fullnameOverride }}
{{- else if .Values.nameOverride }}
{{- .Release.Name }}-{{ .Values.nameOverride }}
{{- else if or (not (contains "/charts/" .Template.BasePath)) (eq (include "netcd.installedName" .) .Release.Name) }}
{{- .Release.Name }}
{{- else }}
{{- .Release.Name }}-{{ include "netcd.instance" . }}
{{- end }}
{{- end }}

{{/* Distinguishes several copies of the chart in one release, also if they are dependencies of dependencies. */}}
{{- define "netcd.instance" -}}
{{ dir .Template.BasePath | splitList "/charts/" | rest | join "-" | default "netcd" | lower | replace "_" "-" }}
{{- end }}

{{/*
The name under which this copy is installed, if Helm can see the cluster. It is read from the client Service, because
resizing the volumes involves deleting the StatefulSet.
*/}}
{{- define "netcd.installedName" -}}
{{- if and .Release.IsUpgrade (not (hasKey . "installedName")) }}
{{- $_ := set . "installedName" "" }}
{{- range (lookup "v1" "Service" .Release.Namespace "").items }}
{{- $labels := .metadata.labels | default dict }}
{{- if and (eq (get $labels "app.kubernetes.io/name") "netcd")
  (eq (get $labels "app.kubernetes.io/instance") $.Release.Name)
  (eq .metadata.name (printf "%s-client" (get $labels "app")))
  (has (dig "annotations" "netcd/instance" "" .metadata) (list "" (include "netcd.instance" $))) }}
{{- $_ := set $ "installedName" $labels.app }}
{{- end }}
{{- end }}
{{- end }}
{{- .installedName | default "" }}
{{- end }}

{{- define "netcd.clientTls" -}}
{{ .Values.tls.clients | default "mutual" }}
{{- end }}

{{- define "netcd.scheme" -}}
{{ eq (include "netcd.clientTls" .) "none" | ternary "http" "https" }}
{{- end }}

{{- define "netcd.port" -}}
{{ (.Values.service).port | default 2379 }}
{{- end }}

{{/* Prints a string or a whole number. Helm reads numbers as floats, and would print a million as 1e+06. */}}
{{- define "netcd.scalar" -}}
{{ kindIs "string" . | ternary . (int64 .) }}
{{- end }}

{{/* Converts a number or a quantity such as 8Gi to bytes. */}}
{{- define "netcd.bytes" -}}
{{- $text := include "netcd.scalar" . }}
{{- $unit := regexFind "[A-Za-z]*$" $text }}
{{- $factors := dict "" 1 "m" 1e-3 "k" 1e3 "K" 1e3 "M" 1e6 "G" 1e9 "T" 1e12
  "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 }}
{{- mulf (trimSuffix $unit $text) (get $factors $unit) | int64 }}
{{- end }}

{{- define "netcd.image" -}}
{{- $image := .Values.image }}
{{- $repository := $image.repository }}
{{- with (.Values.global).imageRegistry | default $image.registry }}
{{- $repository = printf "%s/%s" (trimSuffix "/" .) (regexReplaceAll "^([^/]*[.:][^/]*|localhost)/" $repository "") }}
{{- end }}
{{- $repository }}{{ with $image.digest }}@{{ . }}{{ else }}:{{ $image.tag | default .Chart.AppVersion }}{{ end }}
{{- end }}

{{/* Annotations that keep an object when it is no longer rendered. */}}
{{- define "netcd.keep" -}}
helm.sh/resource-policy: keep
argocd.argoproj.io/sync-options: Prune=false,Delete=false
argocd.argoproj.io/compare-options: IgnoreExtraneous
kustomize.toolkit.fluxcd.io/prune: disabled
{{- end }}

{{/* The domain of the members' DNS names. */}}
{{- define "netcd.domain" -}}
{{ include "netcd.name" . }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* The DNS name of the client Service. */}}
{{- define "netcd.clientHost" -}}
{{ include "netcd.name" . }}-client.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "netcd.selector" -}}
app: {{ include "netcd.name" . | quote }}
{{- end }}

{{- define "netcd.labels" -}}
{{ include "netcd.selector" . }}
app.kubernetes.io/name: netcd
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{/* The metadata of an object. The argument is a list of the root context and a suffix for the name. */}}
{{- define "netcd.metadata" -}}
{{- $root := first . -}}
name: {{ include "netcd.name" $root }}{{ last . }}
namespace: {{ $root.Release.Namespace | quote }}
labels:
  {{- include "netcd.labels" $root | nindent 2 }}
{{- end }}

{{/* Nothing but Prometheus selects these objects, so monitoring.labels may replace the chart's labels. */}}
{{- define "netcd.monitoringMetadata" -}}
{{- $metadata := include "netcd.metadata" (list . "") | fromYaml }}
{{- range $label, $value := .Values.monitoring.labels }}{{ $_ := set $metadata.labels $label $value }}{{ end }}
{{- toYaml $metadata }}
{{- end }}

{{- define "netcd.serverSecret" -}}
{{ .Values.tls.serverSecret | default (printf "%s-server-tls" (include "netcd.name" .)) }}
{{- end }}

{{- define "netcd.peerSecret" -}}
{{ .Values.tls.peerSecret | default (printf "%s-peer-tls" (include "netcd.name" .)) }}
{{- end }}

{{- define "netcd.volumeSpec" -}}
accessModes: [ReadWriteOnce]
{{- $default := (.Values.global).storageClass | default (.Values.global).defaultStorageClass }}
{{- /* The class of an installed StatefulSet is immutable, so a global value applies only to a new one. */}}
{{- range ((lookup "apps/v1" "StatefulSet" .Release.Namespace (include "netcd.name" .)).spec).volumeClaimTemplates }}
{{- $default = hasKey .spec "storageClassName" | ternary (.spec.storageClassName | default "-") "" }}
{{- end }}
{{- with .Values.storage.className | default $default }}
storageClassName: {{ eq . "-" | ternary "" . | quote }}
{{- end }}
resources:
  requests: { storage: {{ .Values.storage.size }} }
{{- end }}

{{/* The pod settings that the members and the restore Job share. */}}
{{- define "netcd.pod" -}}
serviceAccountName: {{ include "netcd.name" . }}
# A Service named etcd-client would become variables that start with ETCD_, which the server reads.
enableServiceLinks: false
{{- $security := .Values.podSecurityContext | default dict }}
{{- /* OpenShift assigns IDs from a range of the namespace, and rejects the chart's default. */}}
{{- $isAssigned := and (.Capabilities.APIVersions.Has "security.openshift.io/v1") (eq (int $security.runAsUser) 1001) }}
{{- if not (dig "enabled" (not $isAssigned) $security) }}
{{- $security = omit $security "runAsUser" "runAsGroup" "fsGroup" }}
{{- end }}
securityContext:
  {{- omit $security "enabled" | toYaml | nindent 2 }}
{{- $secrets := list }}
{{- range concat ((.Values.global).imagePullSecrets | default list) (.Values.imagePullSecrets | default list) }}
{{- $secrets = append $secrets (kindIs "string" . | ternary (dict "name" .) .) }}
{{- end }}
{{- with $secrets }}
imagePullSecrets:
  {{- uniq . | toYaml | nindent 2 }}
{{- end }}
{{- range $key, $value := pick .Values "affinity" "nodeSelector" "tolerations" "priorityClassName" }}
{{- if $value }}
{{ toYaml (dict $key $value) }}
{{- end }}
{{- end }}
{{- end }}

{{/* The container settings that the members and the restore Job share. */}}
{{- define "netcd.container" -}}
image: {{ include "netcd.image" . }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext:
  allowPrivilegeEscalation: false
  capabilities: { drop: [ALL] }
  readOnlyRootFilesystem: true
resources:
  {{- toYaml .Values.resources | nindent 2 }}
{{- end }}

{{/* The source of a variable that holds the password of root. */}}
{{- define "netcd.password" -}}
valueFrom:
  secretKeyRef:
    name: {{ quote .Values.auth.existingSecret }}
    key: {{ .Values.auth.passwordKey | default "etcd-root-password" | quote }}
{{- end }}
