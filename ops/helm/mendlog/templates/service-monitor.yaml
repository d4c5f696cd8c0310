{{- if .Values.serviceMonitor.enabled }}
{{- $name := include "mendlog.name" . }}
{{- $monitor := .Values.serviceMonitor -}}
# Scrapes the nodes only: a gateway merges their metrics, so every series would be counted twice.
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- merge (include "mendlog.labels" (list . "node") | fromYaml) $monitor.labels | toYaml | nindent 4 }}
spec:
  # The alerts and dashboards expect job="mendlog", and a node label on `up`.
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels:
      {{- include "mendlog.selector" (list . "node") | nindent 6 }}
      mendlog/service: headless
  endpoints:
    - port: http
      path: /metrics
      interval: {{ quote $monitor.interval }}
      honorLabels: true
      relabelings:
        - { sourceLabels: [__meta_kubernetes_pod_name], targetLabel: node }
      authorization:
        credentials:
          name: {{ required "serviceMonitor.tokenSecret is not set: name a Secret whose key `token` holds a token created with --observe" $monitor.tokenSecret | quote }}
          key: token
      {{- if .Values.tlsSecret }}
      scheme: https
      tlsConfig:
        {{- merge (deepCopy $monitor.tlsConfig) (dict "serverName" (printf "%s.%s.svc" $name .Release.Namespace)) | toYaml | nindent 8 }}
      {{- end }}
{{- end }}
