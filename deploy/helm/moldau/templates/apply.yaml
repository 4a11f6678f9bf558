{{- define "moldau.applyContainer" }}
{{- $host := printf "%s.$(NAMESPACE)" .Release.Name -}}
image: {{ .Values.image.repository }}:{{ .Values.image.tag }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
env:
  - name: NAMESPACE
    valueFrom:
      fieldRef:
        fieldPath: metadata.namespace
  - name: MOLDAU_BROKERS
    value: {{ $host }}:{{ (first (include "moldau.listeners" . | fromYaml).all).port }}
  - name: MOLDAU_REGISTRY
    value: {{ include "moldau.registryScheme" . }}://{{ $host }}:8081
  {{- if .Values.tls.secret }}
  - {name: MOLDAU_COMMAND_CONFIG, value: /etc/moldau/users/client.properties}
  {{- end }}
resources:
  requests: {cpu: 50m, memory: 64Mi}
  limits: {memory: 1Gi}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
volumeMounts:
  - {name: files, mountPath: /etc/moldau/apply, readOnly: true}
  - {name: passwords, mountPath: /etc/moldau/passwords, readOnly: true}
  {{- if .Values.tls.secret }}
  - {name: tls, mountPath: /etc/moldau/tls, readOnly: true}
  - {name: users, mountPath: /etc/moldau/users, readOnly: true}
  {{- end }}
{{- end }}

{{- if (.Values.apply).files }}
{{- $labels := dict "app.kubernetes.io/name" "moldau-apply" "app.kubernetes.io/instance" .Release.Name }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-apply
  labels: {{ toJson $labels }}
data: {{ toJson .Values.apply.files }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ .Release.Name }}-apply
  labels: {{ toJson $labels }}
  annotations:
    helm.sh/hook: post-install,post-upgrade
    helm.sh/hook-delete-policy: before-hook-creation
spec:
  ttlSecondsAfterFinished: 600
  backoffLimit: 3
  # A retry can't fix rejected files.
  podFailurePolicy:
    rules:
      - action: FailJob
        onExitCodes: {containerName: apply, operator: In, values: [2]}
  template:
    metadata:
      # Not the nodes' labels, which select the Services' endpoints and open the controller port.
      labels: {{ toJson $labels }}
    spec:
      {{- with pick .Values.pod "nodeSelector" "tolerations" "priorityClassName" }}
      {{- toYaml . | nindent 6 }}
      {{- end }}
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets:
        {{- range . }}
        - name: {{ . }}
        {{- end }}
      {{- end }}
      restartPolicy: Never
      serviceAccountName: {{ .Release.Name }}
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile:
          type: RuntimeDefault
      initContainers:
        # The default replication factor depends on the number of brokers.
        - name: wait
          args: [wait, ready, --brokers={{ .Values.replicas }}, --timeout=5m]
          {{- include "moldau.applyContainer" . | nindent 10 }}
      containers:
        - name: apply
          args:
            - apply
            - --filename=/etc/moldau/apply
            - --password-dir=/etc/moldau/passwords
            {{- range .Values.apply.args }}
            - {{ quote . }}
            {{- end }}
          {{- include "moldau.applyContainer" . | nindent 10 }}
      volumes:
        - name: files
          configMap:
            name: {{ .Release.Name }}-apply
        - name: passwords
          secret:
            secretName: {{ .Values.apply.passwordSecret | default "moldau-passwords" }}
            optional: true
            defaultMode: 0440
        {{- if .Values.tls.secret }}
        # Without the nodes' key.
        - name: tls
          secret:
            secretName: {{ .Values.tls.secret }}
            defaultMode: 0440
            items: [{key: ca.crt, path: ca.crt}]
        - name: users
          secret:
            secretName: {{ .Values.tls.users }}
            defaultMode: 0440
        {{- end }}
{{- end }}
