{{- if not .Values.existingSecret }}
{{- $name := include "mendlog.name" . }}
{{- $stored := lookup "v1" "Secret" .Release.Namespace $name | dig "data" "secret" "" -}}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "mendlog.labels" (list . "node") | nindent 4 }}
  annotations:
    # The volumes outlive the release, and cannot be opened without this secret.
    helm.sh/resource-policy: keep
# `helm template` cannot look up the stored secret, and generates another. Kubernetes then refuses to replace it.
immutable: true
data:
  secret: {{ $stored | default (randAlphaNum 48 | b64enc) | quote }}
{{- end }}
