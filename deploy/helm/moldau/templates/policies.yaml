apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ .Release.Name }}
  labels:
    {{- include "moldau.labels" . | nindent 4 }}
automountServiceAccountToken: false
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .Release.Name }}
  labels:
    {{- include "moldau.brokers" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "moldau.brokers" . | nindent 6 }}
---
# Clients and Prometheus may come from anywhere; the controller port has no access control of its own.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .Release.Name }}
  labels:
    {{- include "moldau.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "moldau.labels" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports:
        {{- range (include "moldau.listeners" . | fromYaml).all }}
        - port: {{ .name }}
        {{- end }}
        - port: http
        {{- if .Values.schemaRegistry }}
        - port: schema-registry
        {{- end }}
        {{- if .Values.external.type }}
        - port: external
        {{- end }}
    - ports:
        - port: controller
      from:
        - podSelector:
            matchLabels:
              {{- include "moldau.labels" . | nindent 14 }}
