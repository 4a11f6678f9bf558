{{- $service := printf "%s-nodes" .Release.Name }}
{{- $clients := (include "moldau.listeners" . | fromYaml).all }}
{{- $https := hasPrefix "https://" (include "moldau.httpListener" .) }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}
  labels:
    {{- include "moldau.brokers" . | nindent 4 }}
spec:
  serviceName: {{ $service }}
  replicas: {{ .Values.replicas }}
  # The controllers need each other to start. Updates still go one pod at a time.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      {{- include "moldau.brokers" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "moldau.brokers" . | nindent 8 }}
      annotations:
        # A change of the configuration rolls the pods.
        checksum/config: {{ include (print $.Template.BasePath "/config.yaml") . | sha256sum }}
        # For the scaling policy: how many of these pods are in KAFKA_CONTROLLER_QUORUM_VOTERS.
        moldau/voters: {{ quote .Values.controllers }}
        {{- if $https }}
        # On each pod, so that Prometheus scrapes old and new pods during an update.
        prometheus.io/scheme: https
        {{- end }}
    spec:
      {{- with .Values.pod }}
      {{- if and .initContainers ($.Values.restore).from }}
      {{- fail "restore.from can't be combined with pod.initContainers" }}
      {{- end }}
      {{- toYaml . | nindent 6 }}
      {{- end }}
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets:
        {{- range . }}
        - name: {{ . }}
        {{- end }}
      {{- end }}
      serviceAccountName: {{ .Release.Name }}
      automountServiceAccountToken: false
      enableServiceLinks: false
      # For preStop and the stopping after it.
      terminationGracePeriodSeconds: 120
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              {{- include "moldau.brokers" . | nindent 14 }}
      affinity:
        podAntiAffinity:
          {{- if .Values.oneNodePerMachine }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  {{- include "moldau.brokers" . | nindent 18 }}
          {{- end }}
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    {{- include "moldau.brokers" . | nindent 20 }}
      {{- if (.Values.restore).from }}
      initContainers:
        - name: restore
          args:
            - restore
            - node
            - --from=$(RESTORE_FROM)
            - --backup=$(RESTORE_BACKUP)
            - --brokers=$(RESTORE_BROKERS)
            - --if-blank
            - --yes
          {{- include "moldau.container" . | nindent 10 }}
            {{- range list "RESTORE_FROM" "RESTORE_BACKUP" "RESTORE_BROKERS" }}
            - name: {{ . }}
              valueFrom:
                configMapKeyRef:
                  name: {{ $.Release.Name }}
                  key: {{ . }}
            {{- end }}
      {{- end }}
      containers:
        - name: moldau
          {{- include "moldau.container" . | nindent 10 }}
          ports:
            {{- range $clients }}
            - name: {{ .name }}
              containerPort: {{ .port }}
            {{- end }}
            {{- if .Values.external.type }}
            - name: external
              containerPort: 9094
            {{- end }}
            {{- if .Values.schemaRegistry }}
            - name: schema-registry
              containerPort: 8081
            {{- end }}
            - name: controller
              containerPort: 19092
            - name: http
              containerPort: 9644
          # Until the node has started, or for 45 s: livenessProbe watches a start that takes longer, which it cuts
          # short only if it makes no progress.
          startupProbe:
            httpGet:
              path: /startedz
              port: http
              {{- if $https }}
              scheme: HTTPS
              {{- end }}
            periodSeconds: 2
            failureThreshold: 30
          livenessProbe:
            httpGet:
              path: /livez
              port: http
              {{- if $https }}
              scheme: HTTPS
              {{- end }}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # After a start, once every replica that the broker has is in sync again: an update waits for that
          # before it takes the next pod. A broker that has left the cluster is not ready.
          readinessProbe:
            httpGet:
              path: /readyz
              port: http
              {{- if $https }}
              scheme: HTTPS
              {{- end }}
            periodSeconds: 2
            timeoutSeconds: 2
          lifecycle:
            preStop:
              exec:
                command: [moldau, broker, drain, --self, --wait, --timeout, 55s]
      volumes:
        - name: tmp
          emptyDir: {}
        {{- if .Values.tls.secret }}
        - name: tls
          secret:
            secretName: {{ .Values.tls.secret }}
            defaultMode: 0440
        - name: users
          secret:
            secretName: {{ .Values.tls.users }}
            defaultMode: 0440
        {{- end }}
        {{- if (.Values.bucket).url }}
        - name: bucket
          {{- if .Values.bucket.roleArn }}
          projected:
            defaultMode: 0440
            sources:
              - serviceAccountToken:
                  audience: sts.amazonaws.com
                  path: token
          {{- else }}
          secret:
            secretName: {{ .Values.bucket.secret }}
            defaultMode: 0440
          {{- end }}
        {{- with .Values.bucket.keySecret }}
        - name: bucket-key
          secret:
            secretName: {{ . }}
            defaultMode: 0440
        {{- end }}
        {{- end }}
  # These stay when pods or the StatefulSet go.
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.class }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage.size }}
