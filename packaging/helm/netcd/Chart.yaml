apiVersion: v2
name: netcd
description: An etcd-compatible cluster that heals, scales and backs up without an operator
type: application
version: 0.11.0
appVersion: 0.11.0
kubeVersion: ">=1.27.0-0"
keywords: [etcd, key-value, raft]
