{{- if .Values.scalingPolicy }}
{{- /* These objects are cluster-scoped, so each release has its own, which applies only to its pods. */}}
{{- $name := printf "moldau-scaling.%s.%s" .Release.Namespace .Release.Name }}
{{- $policy := .Files.Get "files/scaling-policy.yaml" | fromYaml }}
{{- $_ := set $policy "metadata" (dict "name" $name "labels" (include "moldau.labels" . | fromYaml)) }}
{{- toYaml $policy }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $name }}
  labels:
    {{- include "moldau.labels" . | nindent 4 }}
spec:
  policyName: {{ $name }}
  validationActions: [Deny]
  matchResources:
    namespaceSelector:
      matchLabels:
        kubernetes.io/metadata.name: {{ quote .Release.Namespace }}
  paramRef:
    selector:
      matchLabels:
        {{- include "moldau.labels" . | nindent 8 }}
    parameterNotFoundAction: Allow
{{- end }}
