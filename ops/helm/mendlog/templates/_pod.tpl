{{/*
The pod template of nodes and gateways. It must not depend on `replicas`: scaling would start a rolling update, which
the new pods would block until they are added.
*/}}
{{- define "mendlog.pod" -}}
{{- $ := first . }}
{{- $isNode := eq (last .) "node" }}
{{- $selector := include "mendlog.selector" . -}}
metadata:
  labels:
    {{- $selector | nindent 4 }}
  {{- with $.Values.podAnnotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  automountServiceAccountToken: false
  enableServiceLinks: false
  terminationGracePeriodSeconds: {{ int $.Values.terminationGracePeriodSeconds }}
  securityContext:
    {{- toYaml $.Values.podSecurityContext | nindent 4 }}
  {{- range $key := list "imagePullSecrets" "nodeSelector" "tolerations" }}
  {{- with get $.Values $key }}
  {{ $key }}:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- end }}
  {{- with $.Values.spread }}
  topologySpreadConstraints:
    {{- range $key, $when := . }}
    - topologyKey: {{ $key }}
      maxSkew: 1
      whenUnsatisfiable: {{ $when }}
      labelSelector:
        matchLabels:
          {{- $selector | nindent 10 }}
    {{- end }}
  {{- end }}
  containers:
    - name: mendlog
      image: {{ $.Values.image | quote }}
      {{- if $isNode }}
      # Without a zone label the variable is empty, which would be an invalid MENDLOG_ZONE.
      command: [sh, -c, 'exec mendlog serve ${POD_ZONE:+--zone="$POD_ZONE"}']
      {{- else }}
      args: [gateway]
      {{- end }}
      env:
        {{- if $isNode }}
        - name: MENDLOG_ID
          valueFrom:
            fieldRef: { fieldPath: metadata.name }
        # Kubernetes copies this label from the machine since 1.35.
        - name: POD_ZONE
          valueFrom:
            fieldRef: { fieldPath: "metadata.labels['topology.kubernetes.io/zone']" }
        {{- end }}
        {{- include "mendlog.variables" . | trim | nindent 8 }}
      ports:
        - { name: http, containerPort: 8080 }
      # Opening a large store after a crash can take minutes.
      startupProbe:
        httpGet: { path: /livez, port: http }
        periodSeconds: 2
        timeoutSeconds: 5
        failureThreshold: 150
      livenessProbe:
        httpGet: { path: /livez, port: http }
        timeoutSeconds: 5
      readinessProbe:
        httpGet: { path: /readyz, port: http }
        periodSeconds: 2
        timeoutSeconds: 2
      resources:
        {{- toYaml (ternary $.Values.resources $.Values.gateway.resources $isNode) | nindent 8 }}
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities: { drop: [ALL] }
      volumeMounts:
        {{- if $isNode }}
        - { name: data, mountPath: /data }
        {{- end }}
        - { name: tmp, mountPath: /tmp }
        - { name: secret, mountPath: /secret, readOnly: true }
        {{- if $.Values.previousSecret }}
        - { name: previous-secret, mountPath: /previous-secret, readOnly: true }
        {{- end }}
        {{- if $.Values.tlsSecret }}
        - { name: tls, mountPath: /tls, readOnly: true }
        {{- end }}
  volumes:
    - { name: tmp, emptyDir: {} }
    # Secrets have mode 0440 (288), and are readable through fsGroup.
    {{- $secret := $.Values.existingSecret | default (include "mendlog.name" $) }}
    {{- range $volume, $name := dict "secret" $secret "previous-secret" $.Values.previousSecret "tls" $.Values.tlsSecret }}
    {{- if $name }}
    - name: {{ $volume }}
      secret: { secretName: {{ quote $name }}, defaultMode: 288 }
    {{- end }}
    {{- end }}
{{- end }}

{{/* The variables that have a fixed value. Those in `settings` take precedence. */}}
{{- define "mendlog.variables" -}}
{{- $ := first . }}
{{- $isNode := eq (last .) "node" }}
{{- $name := include "mendlog.name" $ }}
{{- $domain := include "mendlog.podDomain" $ }}

{{- $peers := list }}
{{- $urls := list }}
{{- range until (int $.Values.founders) }}
{{- $url := printf "http://%s-%d.%s:8080" $name . $domain }}
{{- $urls = append $urls $url }}
{{- $peers = append $peers (printf "%s-%d=%s" $name . $url) }}
{{- end }}

{{- $service := printf "%s.%s" (ternary $name (print $name "-gateway") $isNode) $.Release.Namespace }}
{{- $hosts := list $service (print $service ".svc") (print $service ".svc." $.Values.clusterDomain) }}

{{- $variables := dict
  "MENDLOG_LISTEN" "0.0.0.0:8080"
  "MENDLOG_PEERS" (join "," $peers)
  "MENDLOG_CLUSTER" "http://127.0.0.1:8080"
  "MENDLOG_SECRET_FILE" "/secret/secret"
  "MENDLOG_ACCESS" "tokens"
  "MENDLOG_TOKEN_LEASE_MS" $.Values.tokenLeaseMs
  "MENDLOG_SHUTDOWN_DELAY_MS" $.Values.shutdownDelayMs
  "MENDLOG_TRANSPORT_PLAINTEXT" (ternary "anywhere" "loopback" $.Values.plaintext)
  "MENDLOG_HTTP_ALLOWED_HOSTS" (join "," (concat $hosts $.Values.allowedHosts))
}}
{{- if $isNode }}
{{- /* A subdirectory, because root owns the top of a volume, which may also hold lost+found. */}}
{{- $_ := set $variables "MENDLOG_DATA_DIR" "/data/mendlog" }}
{{- $_ = set $variables "MENDLOG_ADVERTISE" (printf "http://$(MENDLOG_ID).%s:8080" $domain) }}
{{- /* Founders ignore this, since they are in the peer list. */}}
{{- $_ = set $variables "MENDLOG_JOIN" (join "," $urls) }}
{{- end }}
{{- if $.Values.previousSecret }}
{{- $_ := set $variables "MENDLOG_PREVIOUS_SECRET_FILE" "/previous-secret/secret" }}
{{- end }}
{{- if $.Values.tlsSecret }}
{{- $_ := set $variables "MENDLOG_TLS_CERT_FILE" "/tls/tls.crt" }}
{{- $_ = set $variables "MENDLOG_TLS_KEY_FILE" "/tls/tls.key" }}
{{- end }}

{{- range $variable, $value := mergeOverwrite $variables $.Values.settings }}
- name: {{ $variable }}
  {{- /* toJson, because `quote` alone prints a million as 1e+06. */}}
  value: {{ ternary $value (toJson $value) (kindIs "string" $value) | quote }}
{{- end }}
{{- end }}
