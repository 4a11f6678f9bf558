apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: moldau
  labels:
    app.kubernetes.io/name: moldau
    app.kubernetes.io/component: broker
spec:
  serviceName: moldau-nodes
  replicas: 3
  # The controllers need each other to start. Updates still go one pod at a time.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app.kubernetes.io/name: moldau
      app.kubernetes.io/component: broker
  template:
    metadata:
      labels:
        app.kubernetes.io/name: moldau
        app.kubernetes.io/component: broker
      annotations:
        # For the scaling policy: how many of these pods are in KAFKA_CONTROLLER_QUORUM_VOTERS.
        moldau/voters: "3"
    spec:
      serviceAccountName: moldau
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
              app.kubernetes.io/name: moldau
              app.kubernetes.io/component: broker
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: moldau
                    app.kubernetes.io/component: broker
      containers:
        - name: moldau
          image: moldau
          imagePullPolicy: IfNotPresent
          envFrom:
            - configMapRef:
                name: moldau
          env:
            - name: NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            # Encrypts the credentials of links, if the secret exists.
            - name: MOLDAU_LINK_SECRET_KEY
              valueFrom:
                secretKeyRef:
                  name: moldau-link-key
                  key: key
                  optional: true
            # For clients in this Kubernetes cluster. Components that add listeners refer to these.
            - name: CLIENT_LISTENERS
              value: PLAINTEXT://:9092
            - name: CLIENT_ADDRESSES
              value: PLAINTEXT://{pod}.moldau-nodes.$(NAMESPACE).svc:9092
            # For the component schema-registry.
            - name: REGISTRY_SCHEME
              value: http
            - name: KAFKA_LISTENERS
              value: $(CLIENT_LISTENERS),CONTROLLER://:19092
            - name: KAFKA_ADVERTISED_LISTENERS
              value: $(CLIENT_ADDRESSES),CONTROLLER://{pod}.moldau-nodes:19092
          ports:
            - name: kafka
              containerPort: 9092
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
            periodSeconds: 2
            failureThreshold: 30
          livenessProbe:
            httpGet:
              path: /livez
              port: http
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # After a start, once every replica that the broker has is in sync again: an update waits for that
          # before it takes the next pod. A broker that has left the cluster is not ready.
          readinessProbe:
            httpGet:
              path: /readyz
              port: http
            periodSeconds: 2
            timeoutSeconds: 2
          lifecycle:
            preStop:
              exec:
                command: [moldau, broker, drain, --self, --wait, --timeout, 55s]
          resources:
            requests:
              cpu: 500m
              memory: 1Gi
            limits:
              memory: 2Gi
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
      volumes:
        - name: tmp
          emptyDir: {}
  # These stay when pods or the StatefulSet go.
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 10Gi
