{{- /*
The chart renders no data, so neither Helm nor Argo CD removes what the leader adds. Unlike the volumes, this object
ends with the release, so a new installation can bootstrap.
*/ -}}
# Once the cluster has formed, its leader sets ETCD_INITIAL_CLUSTER_STATE here, so that no pod starts an empty one.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "netcd.metadata" (list . "-formed") | nindent 2 }}
