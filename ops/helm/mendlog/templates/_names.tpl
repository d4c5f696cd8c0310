{{/* Names and labels. Templates that take a list expect the root context and a component: node or gateway. */}}

{{- define "mendlog.name" -}}
{{- if contains "mendlog" .Release.Name }}{{ .Release.Name }}{{ else }}{{ .Release.Name }}-mendlog{{ end }}
{{- end }}

{{/* The domain under which each node pod has its name. */}}
{{- define "mendlog.podDomain" -}}
{{ include "mendlog.name" . }}-headless.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "mendlog.selector" -}}
app.kubernetes.io/name: mendlog
app.kubernetes.io/instance: {{ (first .).Release.Name | quote }}
app.kubernetes.io/component: {{ last . }}
{{- end }}

{{- define "mendlog.labels" -}}
{{ include "mendlog.selector" . }}
app.kubernetes.io/managed-by: {{ (first .).Release.Service }}
helm.sh/chart: mendlog-{{ (first .).Chart.Version | replace "+" "_" }}
{{- end }}
