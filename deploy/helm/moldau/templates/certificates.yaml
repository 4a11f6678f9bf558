{{- if and .Values.tls.secret .Values.tls.certManager }}
{{- $nodes := printf "%s-nodes" .Release.Name }}
{{- $service := printf "%s.%s" .Release.Name .Release.Namespace }}
# A CA for this cluster only: any certificate that it signs for moldau-node identifies a node.
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ .Release.Name }}-self-signed
  labels:
    {{- include "moldau.labels" . | nindent 4 }}
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ .Release.Name }}-ca
  labels:
    {{- include "moldau.labels" . | nindent 4 }}
spec:
  isCA: true
  commonName: {{ .Release.Name }}-ca
  secretName: {{ .Release.Name }}-ca
  duration: 87600h
  privateKey:
    algorithm: ECDSA
    size: 256
  issuerRef:
    name: {{ .Release.Name }}-self-signed
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ .Release.Name }}
  labels:
    {{- include "moldau.labels" . | nindent 4 }}
spec:
  ca:
    secretName: {{ .Release.Name }}-ca
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ .Release.Name }}
  labels:
    {{- include "moldau.labels" . | nindent 4 }}
spec:
  secretName: {{ .Values.tls.secret }}
  commonName: moldau-node
  dnsNames:
    - {{ .Release.Name }}
    - {{ $service }}
    - {{ $service }}.svc
    - "*.{{ $nodes }}.{{ .Release.Namespace }}.svc"
    # Nodes connect to each other by these names. Each pod is listed, as a wildcard needs two dots after it.
    # There are at least twelve, so that new pods can join without a new certificate.
    {{- range $i := until (int (max 12 .Values.replicas)) }}
    - {{ $.Release.Name }}-{{ $i }}.{{ $nodes }}
    {{- end }}
    - localhost
    {{- range .Values.tls.names }}
    - {{ . | quote }}
    {{- end }}
  ipAddresses:
    - 127.0.0.1
  usages:
    - digital signature
    - key encipherment
    - server auth
    - client auth
  privateKey:
    algorithm: ECDSA
    size: 256
    encoding: PKCS8
  issuerRef:
    name: {{ .Release.Name }}
{{- end }}
