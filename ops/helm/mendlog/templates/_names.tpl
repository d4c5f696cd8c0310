{{/* Names and labels. Templates that take a list expect the root context and a component: node, gateway or backup. */}}

{{- define "mendlog.name" -}}
{{- if contains "mendlog" .Release.Name }}{{ .Release.Name }}{{ else }}{{ .Release.Name }}-mendlog{{ end }}
{{- end }}

{{/* The domain under which each node pod has its name. */}}
{{- define "mendlog.podDomain" -}}
{{ include "mendlog.name" . }}-headless.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* The port on which pods listen: 8080, unless `settings` or `env` has MENDLOG_LISTEN. */}}
{{- define "mendlog.port" -}}
{{- $listen := get (.Values.settings | default dict) "MENDLOG_LISTEN" | default "[::]:8080" | toString }}
{{- range .Values.env }}
{{- if eq .name "MENDLOG_LISTEN" }}{{ $listen = .value | default "taken from valueFrom" | toString }}{{ end }}
{{- end }}
{{- /* Probes and peers call the pod's address, whereas `kubectl exec` calls loopback. */}}
{{- if not (regexMatch `^(\[::\]|0\.0\.0\.0):[1-9][0-9]*$` $listen) }}
{{- fail (printf "MENDLOG_LISTEN is %s, but pods must listen on all addresses: use [::]:PORT or 0.0.0.0:PORT" $listen) }}
{{- end }}
{{- splitList ":" $listen | last }}
{{- end }}

{{/* The URLs of the founders, separated by commas. */}}
{{- define "mendlog.founderUrls" -}}
{{- range until (int .Values.founders) }}
{{- if . }},{{ end }}http://{{ include "mendlog.name" $ }}-{{ . }}.{{ include "mendlog.podDomain" $ }}:{{ include "mendlog.port" $ }}
{{- end }}
{{- end }}

{{/* Empty for the default account of the namespace. */}}
{{- define "mendlog.serviceAccount" -}}
{{- with .Values.serviceAccount }}
{{- if .name }}{{ .name }}{{ else if .create }}{{ include "mendlog.name" $ }}{{ end }}
{{- end }}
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
