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
{{- $http := index .Values.config "http.listener" | default (ternary "https://:9644" "" (ne .Values.tls.secret "")) }}
{{- $https := hasPrefix "https://" (toString $http) }}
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
      containers:
        - name: moldau
          image: {{ .Values.image.repository }}:{{ .Values.image.tag }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          envFrom:
            - configMapRef:
                name: {{ .Release.Name }}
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
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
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
