{{/*
The pod template of nodes and gateways. It must not depend on `replicas`: scaling would start a rolling update, which
the new pods would block until they are added.
*/}}
{{- define "mendlog.pod" -}}
{{- $ := first . }}
{{- $isNode := eq (last .) "node" }}
{{- $selector := include "mendlog.selector" . }}
{{- include "mendlog.podHead" . }}
  terminationGracePeriodSeconds: {{ int $.Values.terminationGracePeriodSeconds }}
  affinity:
    {{- include "mendlog.affinity" . | nindent 4 }}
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
        {{- with $.Values.env }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- with $.Values.envFrom }}
      envFrom:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      ports:
        - { name: http, containerPort: {{ include "mendlog.port" $ }} }
      {{- range $kind, $probe := include "mendlog.probes" $isNode | fromYaml }}
      {{ $kind }}Probe:
        {{- mergeOverwrite $probe (get ($.Values.probes | default dict) $kind | default dict) | toYaml | nindent 8 }}
      {{- end }}
      resources:
        {{- toYaml (ternary $.Values.resources $.Values.gateway.resources $isNode) | nindent 8 }}
      securityContext:
        {{- include "mendlog.containerSecurity" . | nindent 8 }}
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

{{/* The default probes. Takes whether the pod is a node. */}}
{{- define "mendlog.probes" -}}
# Opening a large store after a crash can take minutes.
startup:
  httpGet: { path: /livez, port: http }
  periodSeconds: 2
  timeoutSeconds: 5
  failureThreshold: 150
liveness:
  httpGet: { path: /livez, port: http }
  timeoutSeconds: 5
# Updates and evictions must wait for a node that is recovering, since it does not count toward quorums yet.
readiness:
  httpGet: { path: {{ ternary "/readyz?synced=true" "/readyz" . | quote }}, port: http }
  periodSeconds: 2
  timeoutSeconds: 2
{{- end }}

{{/*
The user's affinity, plus a preferred anti-affinity for each ScheduleAnyway key in `spread`. The scheduler ignores all
such spread constraints on a machine that lacks the label of any one, but it scores each of these terms separately.
*/}}
{{- define "mendlog.affinity" -}}
{{- $ := first . }}
{{- $affinity := (get $.Values (last .) | default $.Values).affinity | default dict | deepCopy }}
{{- $selector := dict "matchLabels" (include "mendlog.selector" . | fromYaml) }}
{{- $preferred := "preferredDuringSchedulingIgnoredDuringExecution" }}
{{- range $key, $when := $.Values.spread }}
{{- if eq $when "ScheduleAnyway" }}
{{- $anti := $affinity.podAntiAffinity | default dict }}
{{- $term := dict "weight" 50 "podAffinityTerm" (dict "topologyKey" $key "labelSelector" $selector) }}
{{- $_ := set $anti $preferred (append (get $anti $preferred | default list) $term) }}
{{- $_ = set $affinity "podAntiAffinity" $anti }}
{{- end }}
{{- end }}
{{- toYaml $affinity }}
{{- end }}

{{/* The variables that have a fixed value. Those in `settings` and `env` take precedence. */}}
{{- define "mendlog.variables" -}}
{{- $ := first . }}
{{- $isNode := eq (last .) "node" }}
{{- $name := include "mendlog.name" $ }}
{{- $domain := include "mendlog.podDomain" $ }}
{{- $port := include "mendlog.port" $ }}

{{- $peers := list }}
{{- $urls := include "mendlog.founderUrls" $ }}
{{- range $ordinal, $url := splitList "," $urls }}
{{- $peers = append $peers (printf "%s-%d=%s" $name $ordinal $url) }}
{{- end }}

{{- $service := printf "%s.%s" (ternary $name (print $name "-gateway") $isNode) $.Release.Namespace }}
{{- $hosts := list $service (print $service ".svc") (print $service ".svc." $.Values.clusterDomain) }}

{{- $variables := dict
  "MENDLOG_LISTEN" "[::]:8080"
  "MENDLOG_PEERS" (join "," $peers)
  "MENDLOG_CLUSTER" (print "http://127.0.0.1:" $port)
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
{{- $_ = set $variables "MENDLOG_ADVERTISE" (printf "http://$(MENDLOG_ID).%s:%s" $domain $port) }}
{{- /* Founders ignore this, since they are in the peer list. */}}
{{- $_ = set $variables "MENDLOG_JOIN" $urls }}
{{- if and $.Values.founded (eq (int $.Values.founders) 1) }}
{{- $_ = unset $variables "MENDLOG_PEERS" }}
{{- $_ = set $variables "MENDLOG_JOIN" (printf "%s,http://%s-1.%s:%s" $urls $name $domain $port) }}
{{- end }}
{{- end }}
{{- if $.Values.previousSecret }}
{{- $_ := set $variables "MENDLOG_PREVIOUS_SECRET_FILE" "/previous-secret/secret" }}
{{- end }}
{{- if $.Values.tlsSecret }}
{{- $_ := set $variables "MENDLOG_TLS_CERT_FILE" "/tls/tls.crt" }}
{{- $_ = set $variables "MENDLOG_TLS_KEY_FILE" "/tls/tls.key" }}
{{- end }}

{{- $variables = mergeOverwrite $variables $.Values.settings }}
{{- /* Server-side apply refuses a name that is listed twice. */}}
{{- range $.Values.env }}
{{- $_ := unset $variables .name }}
{{- end }}
{{- range $variable, $value := $variables }}
- name: {{ $variable }}
  {{- /* toJson, because `quote` alone prints a million as 1e+06. */}}
  value: {{ ternary $value (toJson $value) (kindIs "string" $value) | quote }}
{{- end }}
{{- end }}
