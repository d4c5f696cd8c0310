apiVersion: v2
name: mendlog
description: A self-healing, replicated log
type: application
version: 0.1.0
kubeVersion: ">=1.27.0-0"
