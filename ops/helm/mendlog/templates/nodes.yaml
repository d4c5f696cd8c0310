{{- include "mendlog.checks" . }}
{{- $name := include "mendlog.name" . }}
{{- $node := list . "node" -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "mendlog.labels" $node | nindent 4 }}
  annotations:
    mendlog/founders: {{ int .Values.founders | quote }}
spec:
  replicas: {{ int .Values.replicas }}
  serviceName: {{ $name }}-headless
  # A pod is not ready until it reaches a majority, so the first cannot wait to be ready before the second starts.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      {{- include "mendlog.selector" $node | nindent 6 }}
  template:
    {{- include "mendlog.pod" $node | nindent 4 }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ quote .Values.storage.size }}
---
# Gives each pod its name. Pods become ready only after they have found each other by these names.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-headless
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "mendlog.labels" $node | nindent 4 }}
    mendlog/service: headless
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "mendlog.selector" $node | nindent 4 }}
  ports:
    - { name: http, port: {{ include "mendlog.port" . }}, targetPort: http }
---
# For clients: routes to ready nodes only.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "mendlog.labels" $node | nindent 4 }}
spec:
  selector:
    {{- include "mendlog.selector" $node | nindent 4 }}
  ports:
    - { name: http, port: 8080, targetPort: http }
---
# One at a time, whatever the size of the cluster: any two nodes may be the majority of a partition's replicas.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "mendlog.labels" $node | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "mendlog.selector" $node | nindent 6 }}
