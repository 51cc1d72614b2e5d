# A cluster of three members with TLS, for applications in Kubernetes: kubectl apply -f cluster.yaml
# packaging/helm/manifest.sh generates this file from the Helm chart.
#
# Create the Secret etcd-tls with ca.crt, tls.crt and tls.key, as cert-manager does. The certificate must be valid for
# servers and clients, and have these names: localhost, 127.0.0.1, *.etcd.data.svc.cluster.local and
# etcd-client.data.svc.cluster.local. Clients connect to https://etcd-client.data.svc.cluster.local:2379 with a
# certificate of the same CA. Whoever can get a certificate for a member's name from that CA can act as a member.
apiVersion: v1
kind: Namespace
metadata:
  name: data
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: etcd
  namespace: "data"
  labels:
    app: "etcd"
    app.kubernetes.io/name: netcd
    app.kubernetes.io/instance: "etcd"
spec:
  podSelector:
    matchLabels:
      app: "etcd"
  policyTypes: [Ingress]
  ingress:
    - ports: [{ port: 2379 }, { port: 2380 }]
      from:
        - podSelector:
            matchLabels:
              app: "etcd"
    - ports: [{ port: 2379 }]
    - ports: [{ port: 2381 }]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: etcd
  namespace: "data"
  labels:
    app: "etcd"
    app.kubernetes.io/name: netcd
    app.kubernetes.io/instance: "etcd"
spec:
  maxUnavailable: 1
  # A member that is down must not block a node drain, or its own replacement.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app: "etcd"
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: etcd
  namespace: "data"
  labels:
    app: "etcd"
    app.kubernetes.io/name: netcd
    app.kubernetes.io/instance: "etcd"
---
# Once the cluster has formed, its leader sets ETCD_INITIAL_CLUSTER_STATE here, so that no pod starts an empty one.
apiVersion: v1
kind: ConfigMap
metadata:
  name: etcd-formed
  namespace: "data"
  labels:
    app: "etcd"
    app.kubernetes.io/name: netcd
    app.kubernetes.io/instance: "etcd"
---
# With --statefulset, the leader reads the replicas, evicts outdated pods, and records that the cluster has formed.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: etcd
  namespace: "data"
  labels:
    app: "etcd"
    app.kubernetes.io/name: netcd
    app.kubernetes.io/instance: "etcd"
rules:
  - apiGroups: [apps]
    resources: [statefulsets]
    resourceNames: [etcd]
    verbs: [get]
  - apiGroups: [""]
    resources: [pods]
    resourceNames: [etcd-0, etcd-1, etcd-2, etcd-3, etcd-4]
    verbs: [get]
  - apiGroups: [""]
    resources: [pods/eviction]
    resourceNames: [etcd-0, etcd-1, etcd-2, etcd-3, etcd-4]
    verbs: [create]
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [etcd-formed]
    verbs: [patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: etcd
  namespace: "data"
  labels:
    app: "etcd"
    app.kubernetes.io/name: netcd
    app.kubernetes.io/instance: "etcd"
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: etcd }
subjects:
  - { kind: ServiceAccount, name: etcd, namespace: "data" }
---
# Gives each member a DNS name, also before it is ready, because the members find each other by these names.
apiVersion: v1
kind: Service
metadata:
  name: etcd
  namespace: "data"
  labels:
    app: "etcd"
    app.kubernetes.io/name: netcd
    app.kubernetes.io/instance: "etcd"
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app: "etcd"
  ports:
    - { name: client, port: 2379 }
    - { name: peer, port: 2380 }
---
# Sends clients to ready members only.
apiVersion: v1
kind: Service
metadata:
  name: etcd-client
  namespace: "data"
  labels:
    app: "etcd"
    app.kubernetes.io/name: netcd
    app.kubernetes.io/instance: "etcd"
  annotations:
    netcd/instance: "netcd"
spec:
  type: ClusterIP
  selector:
    app: "etcd"
  ports:
    - name: client
      port: 2379
      targetPort: 2379
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: etcd
  namespace: "data"
  labels:
    app: "etcd"
    app.kubernetes.io/name: netcd
    app.kubernetes.io/instance: "etcd"
spec:
  serviceName: etcd
  replicas: 3
  # No member is ready without a quorum, so the pods must start together.
  podManagementPolicy: Parallel
  # A rolling update would stop a pod while another one is down. The leader replaces outdated pods instead.
  updateStrategy:
    type: OnDelete
    rollingUpdate: null
  selector:
    matchLabels:
      app: "etcd"
  template:
    metadata:
      labels:
        app: "etcd"
        app.kubernetes.io/name: netcd
        app.kubernetes.io/instance: "etcd"
      annotations:
        prometheus.io/port: "2381"
        prometheus.io/scrape: "true"
    spec:
      serviceAccountName: etcd
      # A Service named etcd-client would become variables that start with ETCD_, which the server reads.
      enableServiceLinks: false
      securityContext:
        fsGroup: 1001
        fsGroupChangePolicy: OnRootMismatch
        runAsNonRoot: true
        runAsUser: 1001
        seccompProfile:
          type: RuntimeDefault
      # A member that is scaled away waits up to 90 seconds for its removal.
      terminationGracePeriodSeconds: 120
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app: "etcd"
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app: "etcd"
      containers:
        - name: etcd
          image: netcd:0.11.0
          imagePullPolicy: IfNotPresent
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
            readOnlyRootFilesystem: true
          resources:
            requests:
              cpu: 100m
              memory: 256Mi
          command:
            - etcd
            - --name=$(MEMBER)
            - --data-dir=/var/lib/etcd/data
            - --listen-client-urls=https://0.0.0.0:2379
            - --advertise-client-urls=https://$(MEMBER).etcd.data.svc.cluster.local:2379
            - --cert-file=/tls/tls.crt
            - --key-file=/tls/tls.key
            - --trusted-ca-file=/tls/ca.crt
            - --client-cert-auth
            - --listen-peer-urls=https://0.0.0.0:2380
            - --initial-advertise-peer-urls=https://$(MEMBER).etcd.data.svc.cluster.local:2380
            - --peer-cert-file=/tls/tls.crt
            - --peer-key-file=/tls/tls.key
            - --peer-trusted-ca-file=/tls/ca.crt
            - --peer-client-cert-auth
            - --peer-cert-allowed-hostname=$(MEMBER).etcd.data.svc.cluster.local
            - --listen-metrics-urls=http://0.0.0.0:2381
            - --initial-cluster=etcd-0=https://etcd-0.etcd.data.svc.cluster.local:2380,etcd-1=https://etcd-1.etcd.data.svc.cluster.local:2380,etcd-2=https://etcd-2.etcd.data.svc.cluster.local:2380
            - --auto-join
            - --statefulset=etcd
            - --auto-compaction-mode=periodic
            - --auto-compaction-retention=1h
            - --quota-backend-bytes=8589934592
          envFrom:
            # These keep the members from starting an empty cluster. The second exists only after a restore.
            - configMapRef: { name: etcd-formed, optional: true }
            - configMapRef: { name: etcd-restore, optional: true }
          env:
            - name: MEMBER
              valueFrom:
                fieldRef: { fieldPath: metadata.name }
            # These let `kubectl exec POD -- etcdctl ...` work without flags.
            - { name: ETCDCTL_ENDPOINTS, value: "https://localhost:2379" }
            - { name: ETCDCTL_CACERT, value: /tls/ca.crt }
            - { name: ETCDCTL_CERT, value: /tls/tls.crt }
            - { name: ETCDCTL_KEY, value: /tls/tls.key }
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
            - { name: netcd-tmp, mountPath: /tmp }
            - { name: tls, mountPath: /tls, readOnly: true }
      volumes:
        # `etcdutl backup verify` restores into a temporary directory.
        - { name: netcd-tmp, emptyDir: {} }
        - name: tls
          secret: { secretName: etcd-tls, defaultMode: 0440 }
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 16Gi }
