{{- if .Values.gateway.enabled }}
{{- $name := print (include "mendlog.name" .) "-gateway" }}
{{- $gateway := list . "gateway" -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "mendlog.labels" $gateway | nindent 4 }}
spec:
  replicas: {{ int .Values.gateway.replicas }}
  selector:
    matchLabels:
      {{- include "mendlog.selector" $gateway | nindent 6 }}
  template:
    {{- include "mendlog.pod" $gateway | nindent 4 }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "mendlog.labels" $gateway | nindent 4 }}
spec:
  type: {{ .Values.gateway.serviceType }}
  selector:
    {{- include "mendlog.selector" $gateway | nindent 4 }}
  ports:
    - { name: http, port: 8080, targetPort: http }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "mendlog.labels" $gateway | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "mendlog.selector" $gateway | nindent 6 }}
{{- end }}
