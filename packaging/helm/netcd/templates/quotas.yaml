{{- with .Values.quotaRules }}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "netcd.metadata" (list $ "-quotas") | nindent 2 }}
data:
  rules: {{ print (join "\n" .) "\n" | quote }}
{{- end }}
