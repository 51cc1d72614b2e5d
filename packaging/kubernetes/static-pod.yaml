# A member on a control plane node, as kubeadm writes it to /etc/kubernetes/manifests/etcd.yaml.
# Replace NODE and ADDRESS with the node's name and address.
# The image is the one that runs as root, because kubeadm's certificates and data belong to root.
apiVersion: v1
kind: Pod
metadata:
  name: etcd
  namespace: kube-system
  labels:
    component: etcd
    tier: control-plane
  annotations:
    kubeadm.kubernetes.io/etcd.advertise-client-urls: https://ADDRESS:2379
spec:
  hostNetwork: true
  priority: 2000001000
  priorityClassName: system-node-critical
  securityContext:
    seccompProfile:
      type: RuntimeDefault
  containers:
    - name: etcd
      image: netcd:0.11.0-root
      imagePullPolicy: IfNotPresent
      command:
        - etcd
        - --advertise-client-urls=https://ADDRESS:2379
        - --cert-file=/etc/kubernetes/pki/etcd/server.crt
        - --client-cert-auth=true
        - --data-dir=/var/lib/etcd
        - --feature-gates=InitialCorruptCheck=true
        - --initial-advertise-peer-urls=https://ADDRESS:2380
        - --initial-cluster=NODE=https://ADDRESS:2380
        - --key-file=/etc/kubernetes/pki/etcd/server.key
        - --listen-client-urls=https://127.0.0.1:2379,https://ADDRESS:2379
        - --listen-metrics-urls=http://127.0.0.1:2381
        - --listen-peer-urls=https://ADDRESS:2380
        - --name=NODE
        - --peer-cert-file=/etc/kubernetes/pki/etcd/peer.crt
        - --peer-client-cert-auth=true
        - --peer-key-file=/etc/kubernetes/pki/etcd/peer.key
        - --peer-trusted-ca-file=/etc/kubernetes/pki/etcd/ca.crt
        - --snapshot-count=10000
        - --trusted-ca-file=/etc/kubernetes/pki/etcd/ca.crt
        - --watch-progress-notify-interval=5s
      resources:
        requests:
          cpu: 100m
          memory: 100Mi
      ports:
        - name: probe-port
          containerPort: 2381
      startupProbe:
        httpGet: { host: 127.0.0.1, path: /readyz, port: probe-port }
        failureThreshold: 24
        periodSeconds: 10
        timeoutSeconds: 15
      livenessProbe:
        httpGet: { host: 127.0.0.1, path: /livez, port: probe-port }
        failureThreshold: 8
        periodSeconds: 10
        timeoutSeconds: 15
      readinessProbe:
        httpGet: { host: 127.0.0.1, path: /readyz, port: probe-port }
        failureThreshold: 3
        periodSeconds: 1
        timeoutSeconds: 15
      volumeMounts:
        - name: etcd-data
          mountPath: /var/lib/etcd
        - name: etcd-certs
          mountPath: /etc/kubernetes/pki/etcd
  volumes:
    - name: etcd-certs
      hostPath: { path: /etc/kubernetes/pki/etcd, type: DirectoryOrCreate }
    - name: etcd-data
      hostPath: { path: /var/lib/etcd, type: DirectoryOrCreate }
