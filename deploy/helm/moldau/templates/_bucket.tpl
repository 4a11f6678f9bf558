{{/* The values bucket and restore. `helm upgrade --reuse-values` from an older chart has neither. */}}

{{- define "moldau.bucketOptions" }}
{{- if (.Values.bucket).url }}
{{- with .Values.bucket }}
KAFKA_REMOTE_LOG_STORAGE_SYSTEM_ENABLE: "true"
KAFKA_BUCKET_URL: {{ quote .url }}
{{- with .endpoint }}
KAFKA_BUCKET_ENDPOINT: {{ quote . }}
{{- end }}
{{- with .region }}
KAFKA_BUCKET_REGION: {{ quote . }}
{{- end }}
{{- if .roleArn }}
KAFKA_BUCKET_CREDENTIALS: web-identity
AWS_ROLE_ARN: {{ quote .roleArn }}
AWS_WEB_IDENTITY_TOKEN_FILE: /etc/moldau/bucket/token
{{- else }}
KAFKA_BUCKET_CREDENTIALS_FILE: /etc/moldau/bucket/credentials
{{- end }}
{{- if .keySecret }}
KAFKA_BUCKET_KEY_FILE: /etc/moldau/bucket-key/key
{{- end }}
KAFKA_BACKUP_INTERVAL_MS: {{ int64 .backupIntervalMs | quote }}
{{- end }}
{{- end }}
{{- if (.Values.restore).from }}
RESTORE_FROM: {{ quote .Values.restore.from }}
RESTORE_BACKUP: {{ int64 .Values.restore.backup | quote }}
RESTORE_BROKERS: {{ until (int .Values.replicas) | join "," | quote }}
{{- end }}
{{- end }}

{{/* Its arguments are the values and the nodes' options, which include those of the value config. */}}
{{- define "moldau.checkBucket" }}
{{- $values := first . }}
{{- $options := last . }}
{{- $hasKey := $options.KAFKA_BUCKET_KEY_FILE }}
{{- if and (int64 $options.KAFKA_BACKUP_INTERVAL_MS) (not (and $options.KAFKA_BUCKET_URL $hasKey)) }}
{{- fail "scheduled backups need bucket.url and bucket.keySecret: set them, or set the interval to 0" }}
{{- end }}
{{- with $values.restore }}
{{- if and .from (not .backup) }}
{{- fail "restore.from needs restore.backup: the id of a backup" }}
{{- else if and .backup (not .from) }}
{{- fail "restore.backup needs restore.from: the old cluster's bucket.url" }}
{{- else if and .from (not (and $options.KAFKA_BUCKET_URL $hasKey)) }}
{{- fail "restore.from needs a new bucket.url, and the old cluster's key in bucket.keySecret" }}
{{- else if and .from (not (hasKey (.options | default dict) "bucket.endpoint")) (eq (trimAll "/" .from) (trimAll "/" $options.KAFKA_BUCKET_URL)) }}
{{- fail "restore.from equals bucket.url: give the restored cluster another prefix" }}
{{- else if and .from $options.KAFKA_CLUSTER_ID }}
{{- fail "a restored cluster has a new id: remove cluster.id from config" }}
{{- end }}
{{- end }}
{{- end }}

{{- define "moldau.bucketVolumes" }}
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
  secret: {secretName: {{ quote .Values.bucket.secret }}, defaultMode: 0440}
  {{- end }}
{{- with .Values.bucket.keySecret }}
- name: bucket-key
  secret: {secretName: {{ quote . }}, defaultMode: 0440}
{{- end }}
{{- with (.Values.restore).secret }}
- name: restore
  secret: {secretName: {{ quote . }}, defaultMode: 0440}
{{- end }}
{{- end }}
{{- end }}

{{- define "moldau.bucketMounts" }}
{{- if (.Values.bucket).url }}
- {name: bucket, mountPath: /etc/moldau/bucket, readOnly: true}
{{- if .Values.bucket.keySecret }}
- {name: bucket-key, mountPath: /etc/moldau/bucket-key, readOnly: true}
{{- end }}
{{- if (.Values.restore).secret }}
- {name: restore, mountPath: /etc/moldau/restore, readOnly: true}
{{- end }}
{{- end }}
{{- end }}
