{{- if .Values.monitoring }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ .Release.Name }}
  labels:
    {{- include "moldau.labels" . | nindent 4 }}
spec:
  jobLabel: app.kubernetes.io/instance
  selector:
    matchLabels:
      {{- include "moldau.labels" . | nindent 6 }}
      app.kubernetes.io/component: nodes
  endpoints:
    - port: http
      interval: 15s
      # Each pod says whether it speaks TLS, so none is missed while an update changes that.
      relabelings:
        - action: replace
          sourceLabels: [__meta_kubernetes_pod_annotation_prometheus_io_scheme]
          regex: (https)
          targetLabel: __scheme__
      tlsConfig:
        {{- if .Values.tls.secret }}
        # All pods share a certificate, which has this name.
        serverName: {{ .Release.Name }}-0.{{ .Release.Name }}-nodes
        ca:
          secret: {name: {{ .Values.tls.secret }}, key: ca.crt}
        {{- else }}
        insecureSkipVerify: true
        {{- end }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ .Release.Name }}
  labels:
    {{- include "moldau.labels" . | nindent 4 }}
spec:
  {{- $alerts := .Files.Get "files/alerts.yaml" }}
  {{- with .Values.docsUrl }}
  {{- $alerts = replace "runbook_url: docs/" (printf "runbook_url: %s/" (trimSuffix "/" .)) $alerts }}
  {{- end }}
  {{- $alerts | nindent 2 }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-dashboards
  labels:
    {{- include "moldau.labels" . | nindent 4 }}
    grafana_dashboard: "1"
data:
  {{- (.Files.Glob "files/dashboards/*.json").AsConfig | nindent 2 }}
{{- end }}
