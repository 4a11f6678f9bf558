# Where clients begin; they are told of the rest.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  labels:
    {{- include "moldau.labels" . | nindent 4 }}
spec:
  {{- if .Values.singleEndpoint }}
  type: LoadBalancer
  {{- end }}
  selector:
    {{- include "moldau.brokers" . | nindent 4 }}
  ports:
    {{- range (include "moldau.listeners" . | fromYaml).all }}
    - name: {{ .name }}
      port: {{ .port }}
      targetPort: {{ .name }}
    {{- end }}
    {{- if .Values.schemaRegistry }}
    - name: schema-registry
      port: 8081
      targetPort: schema-registry
    {{- end }}
---
# A name for each pod, also before it is ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-nodes
  labels:
    {{- include "moldau.labels" . | nindent 4 }}
    app.kubernetes.io/component: nodes
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "moldau.labels" . | nindent 4 }}
  ports:
    {{- range (include "moldau.listeners" . | fromYaml).all }}
    - name: {{ .name }}
      port: {{ .port }}
      targetPort: {{ .name }}
    {{- end }}
    - name: controller
      port: 19092
      targetPort: controller
    - name: http
      port: 9644
      targetPort: http
{{- if .Values.external.type }}
{{- range $i := until (int .Values.replicas) }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $.Release.Name }}-external-{{ $i }}
  labels:
    {{- include "moldau.labels" $ | nindent 4 }}
spec:
  type: {{ $.Values.external.type }}
  externalTrafficPolicy: Local
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: {{ $.Release.Name }}-{{ $i }}
  ports:
    - name: external
      port: 9094
      targetPort: external
      {{- if eq $.Values.external.type "NodePort" }}
      nodePort: {{ add $.Values.external.firstNodePort $i }}
      {{- end }}
{{- end }}
{{- end }}
