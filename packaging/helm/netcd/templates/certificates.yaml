{{- $name := include "netcd.name" . }}
{{- $domain := include "netcd.domain" . }}
{{- $wildcard := printf "*.%s" $domain }}
{{- $client := printf "%s-client" $name }}
{{- $inNamespace := printf "%s.%s" $client .Release.Namespace }}
{{- $certificates := dict }}
{{- if and (not .Values.tls.serverSecret) (ne (include "netcd.clientTls" .) "none") }}
{{- $short := list $client $inNamespace (printf "%s.svc" $inNamespace) }}
{{- $headless := printf "%s.%s" $name .Release.Namespace }}
{{- $short = concat $short (list $name $headless (printf "%s.svc" $headless)) }}
{{- $names := concat (list "localhost" $domain $wildcard (include "netcd.clientHost" .)) $short }}
{{- $_ := set $certificates "server" $names }}
{{- end }}
{{- if not .Values.tls.peerSecret }}
{{- $_ := set $certificates "peer" (list $wildcard) }}
{{- end }}
{{- if $certificates -}}
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  {{- include "netcd.metadata" (list . "-self-signed") | nindent 2 }}
spec:
  selfSigned: {}
{{- end }}
{{- range $role, $names := $certificates }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  {{- include "netcd.metadata" (list $ (printf "-%s-ca" $role)) | nindent 2 }}
spec:
  isCA: true
  commonName: netcd {{ $role }} CA
  secretName: {{ $name }}-{{ $role }}-ca
  duration: 87600h
  # A new key would invalidate all certificates of this CA at once.
  privateKey: { algorithm: ECDSA, rotationPolicy: Never }
  issuerRef: { name: {{ $name }}-self-signed }
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  {{- include "netcd.metadata" (list $ (printf "-%s-ca" $role)) | nindent 2 }}
spec:
  ca: { secretName: {{ $name }}-{{ $role }}-ca }
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  {{- include "netcd.metadata" (list $ (printf "-%s" $role)) | nindent 2 }}
spec:
  secretName: {{ $name }}-{{ $role }}-tls
  dnsNames:
    {{- toYaml $names | nindent 4 }}
  {{- if eq $role "server" }}
  ipAddresses: [127.0.0.1]
  {{- end }}
  usages: [digital signature, server auth, client auth]
  privateKey: { algorithm: ECDSA, rotationPolicy: Always }
  issuerRef: { name: {{ $name }}-{{ $role }}-ca }
{{- end }}
