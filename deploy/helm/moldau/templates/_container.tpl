{{- define "moldau.httpListener" -}}
{{ index .Values.config "http.listener" | default (ternary "https://:9644" "" (ne .Values.tls.secret "")) }}
{{- end }}

{{/* What the nodes' container and the one that restores have in common. It ends with env, so that more can follow. */}}
{{- define "moldau.container" }}
{{- $service := printf "%s-nodes" .Release.Name }}
{{- $clients := (include "moldau.listeners" . | fromYaml).all }}
{{- $listeners := list }}
{{- $addresses := list }}
{{- range $clients }}
{{- $listeners = append $listeners (printf "%s://:%d" .protocol (int .port)) }}
{{- $addresses = append $addresses (printf "%s://{pod}.%s.$(NAMESPACE).svc:%d" .protocol $service (int .port)) }}
{{- end }}
{{- $advertised := list "$(CLIENT_ADDRESSES)" }}
{{- if eq .Values.external.type "NodePort" }}
{{- $advertised = append $advertised (printf "EXTERNAL://[$(MACHINE)]:{%d+ordinal}" (int .Values.external.firstNodePort)) }}
{{- else if .Values.external.type }}
{{- $advertised = append $advertised "EXTERNAL://{pod}.$(DOMAIN):9094" }}
{{- end }}
{{- $advertised = append $advertised (printf "CONTROLLER://{pod}.%s:19092" $service) }}
{{- $http := include "moldau.httpListener" . -}}
image: {{ .Values.image.repository }}:{{ .Values.image.tag }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
envFrom:
  - configMapRef:
      name: {{ .Release.Name }}
resources:
  {{- toYaml .Values.resources | nindent 2 }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
volumeMounts:
  - name: data
    mountPath: /var/lib/moldau
  - name: tmp
    mountPath: /tmp
  {{- if .Values.tls.secret }}
  # New files are taken over within seconds after Kubernetes has put them here.
  - name: tls
    mountPath: /etc/moldau/tls
    readOnly: true
  - name: users
    mountPath: /etc/moldau/users
    readOnly: true
  {{- end }}
  {{- if (.Values.bucket).url }}
  - name: bucket
    mountPath: /etc/moldau/bucket
    readOnly: true
  {{- if .Values.bucket.keySecret }}
  - name: bucket-key
    mountPath: /etc/moldau/bucket-key
    readOnly: true
  {{- end }}
  {{- end }}
env:
  - name: NAMESPACE
    valueFrom:
      fieldRef:
        fieldPath: metadata.namespace
  # Encrypts the credentials of links, if the secret exists.
  - name: MOLDAU_LINK_SECRET_KEY
    valueFrom:
      secretKeyRef:
        name: {{ .Values.linkKeySecret | default "moldau-link-key" }}
        key: key
        optional: true
  {{- if eq .Values.external.type "NodePort" }}
  - name: MACHINE
    valueFrom:
      fieldRef:
        fieldPath: status.hostIP
  {{- else if .Values.external.type }}
  - name: DOMAIN
    value: {{ .Values.external.domain }}
  {{- end }}
  {{- if .Values.rackFromZone }}
  - name: KAFKA_BROKER_RACK
    valueFrom:
      fieldRef:
        fieldPath: metadata.labels['topology.kubernetes.io/zone']
  {{- else if .Values.rackFromMachine }}
  - name: KAFKA_BROKER_RACK
    valueFrom:
      fieldRef:
        fieldPath: spec.nodeName
  {{- end }}
  - name: CLIENT_LISTENERS
    value: {{ join "," $listeners }}
  - name: CLIENT_ADDRESSES
    value: {{ join "," $addresses }}
  - name: REGISTRY_SCHEME
    value: {{ include "moldau.registryScheme" . }}
  {{- if .Values.schemaRegistry }}
  - name: MOLDAU_SCHEMA_REGISTRY_LISTENER
    value: $(REGISTRY_SCHEME)://:8081
  {{- end }}
  - name: KAFKA_LISTENERS
    value: $(CLIENT_LISTENERS),{{ if .Values.external.type }}EXTERNAL://:9094,{{ end }}CONTROLLER://:19092
  - name: KAFKA_ADVERTISED_LISTENERS
    value: {{ join "," $advertised }}
  {{- if $http }}
  # Not only in the ConfigMap, which old pods read too: it must change together with the probes.
  - name: MOLDAU_HTTP_LISTENER
    value: {{ quote $http }}
  {{- end }}
{{- end }}
