{{- define "moldau.httpListener" -}}
{{ index .Values.config "http.listener" | default (ternary "https://:9644" "" (ne .Values.tls.secret "")) }}
{{- end }}

{{- define "moldau.nodeContainer" }}
{{- $container := include "moldau.container" . | fromYaml }}
{{- include "moldau.merge" (list "container" $container (include "moldau.serving" . | fromYaml)) }}
{{- include "moldau.merge" (list "container" $container (omit (.Values.container | default dict) "securityContext")) }}
{{- include "moldau.checkConfigApplies" (list . $container.env) }}
{{- toYaml $container }}
{{- end }}

{{- define "moldau.restoreContainer" }}
{{- $container := include "moldau.container" . | fromYaml }}
{{- include "moldau.merge" (list "container" $container (include "moldau.restoring" . | fromYaml)) }}
{{- include "moldau.merge" (list "container" $container (pick (.Values.container | default dict) "env" "envFrom" "volumeMounts")) }}
{{- toYaml $container }}
{{- end }}

{{/* What the nodes' container and the one that restores have in common. */}}
{{- define "moldau.container" -}}
image: {{ .Values.image.repository }}:{{ .Values.image.tag }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
envFrom:
  - configMapRef:
      name: {{ include "moldau.name" . | quote }}
resources:
  {{- and (eq .role "controller") .Values.dedicatedControllers.resources | default .Values.resources | toYaml | nindent 2 }}
{{ include "moldau.containerSecurity" . }}
volumeMounts:
  {{- range include "moldau.disks" . | fromYamlArray }}
  - {name: {{ .name }}, mountPath: {{ .path }}}
  {{- end }}
  - {name: tmp, mountPath: /tmp}
  {{- if .Values.tls.secret }}
  # Nodes reload these files within seconds after Kubernetes updates them.
  - {name: tls, mountPath: /etc/moldau/tls, readOnly: true}
  - {name: users, mountPath: /etc/moldau/users, readOnly: true}
  {{- end }}
  {{- if eq .role "broker" }}
  {{- if .Values.external.tlsSecret }}
  - {name: external-tls, mountPath: /etc/moldau/external-tls, readOnly: true}
  {{- end }}
  {{- include "moldau.bucketMounts" . | nindent 2 }}
  {{- end }}
env:
  {{- include "moldau.env" . | nindent 2 }}
{{- end }}

{{- define "moldau.restoring" -}}
name: restore
args:
  - restore
  - node
  - --from=$(RESTORE_FROM)
  - --backup=$(RESTORE_BACKUP)
  - --brokers=$(RESTORE_BROKERS)
  - --if-blank
  - --yes
  {{- if .Values.restore.acceptGaps }}
  - --accept-gaps
  {{- end }}
  {{- if .Values.restore.secret }}
  - --from-set=bucket.credentials=file
  - --from-set=bucket.credentials.file=/etc/moldau/restore/credentials
  {{- end }}
  {{- range $name, $value := .Values.restore.options }}
  - {{ printf "--from-set=%s=%s" $name $value | quote }}
  {{- end }}
env:
  {{- range list "RESTORE_FROM" "RESTORE_BACKUP" "RESTORE_BROKERS" }}
  - name: {{ . }}
    valueFrom:
      configMapKeyRef:
        name: {{ include "moldau.name" $ | quote }}
        key: {{ . }}
  {{- end }}
{{- if eq .role "controller" }}
# Nodes that are only controllers open the bucket for this container alone.
volumeMounts:
  {{- include "moldau.bucketMounts" . | nindent 2 }}
{{- end }}
{{- end }}

{{- define "moldau.serving" }}
{{- $scheme := ternary ", scheme: HTTPS" "" (hasPrefix "https://" (include "moldau.httpListener" .)) -}}
name: moldau
ports:
  {{- range (include "moldau.listeners" . | fromYaml).all }}
  - {name: {{ .name }}, containerPort: {{ .port }}}
  {{- end }}
  {{- if and .Values.external.type (eq .role "broker") }}
  - {name: external, containerPort: 9094}
  {{- end }}
  {{- if and .Values.schemaRegistry (eq .role "broker") }}
  - {name: schema-registry, containerPort: 8081}
  {{- end }}
  - {name: controller, containerPort: 19092}
  - {name: http, containerPort: 9644}
# deploy/kustomize/base/node/statefulset.yaml explains the probes.
startupProbe:
  httpGet: {path: /startedz, port: http{{ $scheme }}}
  periodSeconds: 2
  failureThreshold: 30
livenessProbe:
  httpGet: {path: /livez, port: http{{ $scheme }}}
  periodSeconds: 10
  timeoutSeconds: 5
  failureThreshold: 6
readinessProbe:
  httpGet: {path: /readyz, port: http{{ $scheme }}}
  periodSeconds: 2
  timeoutSeconds: 2
lifecycle:
  preStop:
    exec:
      command: [moldau, broker, drain, --self, --wait, --timeout, 55s]
{{- end }}
