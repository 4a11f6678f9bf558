{{- $options := include "moldau.options" . | fromYaml }}
{{- range $key, $value := .Values.config }}
{{- $_ := set $options (include "moldau.variable" $key) (include "moldau.value" (list $key $value)) }}
{{- end }}
{{- include "moldau.checkBucket" (list .Values $options) }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}
  labels:
    {{- include "moldau.labels" . | nindent 4 }}
data:
  {{- toYaml $options | nindent 2 }}
