apiVersion: batch/v1
kind: Job
metadata:
  name: moldau-apply
  labels:
    app.kubernetes.io/name: moldau-apply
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
      labels:
        # Not the nodes' label, which selects the Services' endpoints and opens the controller port.
        app.kubernetes.io/name: moldau-apply
    spec:
      restartPolicy: Never
      serviceAccountName: moldau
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
          args: [wait, ready, --brokers=3, --timeout=5m]
          image: moldau
          imagePullPolicy: IfNotPresent
          env: &env
            - name: NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - {name: MOLDAU_BROKERS, value: "moldau.$(NAMESPACE):9092"}
            - {name: MOLDAU_REGISTRY, value: "http://moldau.$(NAMESPACE):8081"}
          resources: &resources
            requests: {cpu: 50m, memory: 64Mi}
            limits: {memory: 1Gi}
          securityContext: &security
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts: &mounts
            - {name: files, mountPath: /etc/moldau/apply, readOnly: true}
            - {name: passwords, mountPath: /etc/moldau/passwords, readOnly: true}
      containers:
        - name: apply
          args: [apply, --filename=/etc/moldau/apply, --password-dir=/etc/moldau/passwords]
          image: moldau
          imagePullPolicy: IfNotPresent
          env: *env
          resources: *resources
          securityContext: *security
          volumeMounts: *mounts
      volumes:
        - name: files
          configMap: {name: moldau-apply}
        - name: passwords
          secret: {secretName: moldau-passwords, optional: true, defaultMode: 0440}
