# Tiered storage and hourly backups in an S3 bucket. Your overlay sets KAFKA_BUCKET_URL; docs/runbooks/kubernetes.md
# describes the two secrets.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
configMapGenerator:
  - name: moldau
    behavior: merge
    literals:
      - KAFKA_REMOTE_LOG_STORAGE_SYSTEM_ENABLE=true
      - KAFKA_BUCKET_CREDENTIALS_FILE=/etc/moldau/bucket/credentials
      - KAFKA_BUCKET_KEY_FILE=/etc/moldau/bucket-key/key
      # A component's values replace an overlay's. MOLDAU_BACKUP_INTERVAL_MS takes precedence over this one.
      - KAFKA_BACKUP_INTERVAL_MS=3600000
patches:
  # Nodes that are only controllers don't open the bucket.
  - target:
      kind: StatefulSet
      labelSelector: app.kubernetes.io/name=moldau,app.kubernetes.io/component=broker
    patch: |-
      apiVersion: apps/v1
      kind: StatefulSet
      metadata:
        name: moldau
      spec:
        template:
          spec:
            containers:
              - name: moldau
                volumeMounts:
                  - name: bucket
                    mountPath: /etc/moldau/bucket
                    readOnly: true
                  - name: bucket-key
                    mountPath: /etc/moldau/bucket-key
                    readOnly: true
            volumes:
              - name: bucket
                secret:
                  secretName: moldau-bucket
                  defaultMode: 0440
              - name: bucket-key
                secret:
                  secretName: moldau-bucket-key
                  defaultMode: 0440
