# Gives each member a DNS name, also before it is ready, because the members find each other by these names.
apiVersion: v1
kind: Service
metadata:
  {{- include "netcd.metadata" (list . "") | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "netcd.selector" . | nindent 4 }}
  ports:
    - { name: client, port: 2379 }
    - { name: peer, port: 2380 }
---
# Sends clients to ready members only.
apiVersion: v1
kind: Service
metadata:
  {{- $service := .Values.service | default dict }}
  {{- include "netcd.metadata" (list . "-client") | nindent 2 }}
    {{- with $service.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  annotations:
    netcd/instance: {{ include "netcd.instance" . | quote }}
    {{- with $service.annotations }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  {{- with $service.type }}
  type: {{ . }}
  {{- end }}
  selector:
    {{- include "netcd.selector" . | nindent 4 }}
  ports:
    - name: client
      port: {{ include "netcd.port" . }}
      targetPort: 2379
      {{- with $service.nodePort }}
      nodePort: {{ . }}
      {{- end }}
