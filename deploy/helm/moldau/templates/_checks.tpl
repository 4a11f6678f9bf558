{{/* The values that are set but have no effect without another, each with what it needs. Those under "refused" stop the
installation. Released charts accepted those under "unused", so NOTES.txt warns of them instead. */}}
{{- define "moldau.unmetNeeds" }}
{{- $v := .Values }}
{{- $external := $v.external }}
{{- $type := $external.type }}
{{- $proxied := include "moldau.behindProxy" . }}
{{- $secure := and $v.tls.secret (ne $v.tls.open "clients") }}
{{- $controllers := $v.dedicatedControllers | default dict }}
{{- $strimzi := $v.strimzi | default dict }}
{{- $operator := or $strimzi.topicOperator $strimzi.userOperator }}
{{- $bucket := $v.bucket | default dict }}
{{- $apply := $v.apply | default dict }}
{{- $restore := $v.restore | default dict }}
{{- /* A row has a value's name, whether it is set, whether its need is met, and the need. */}}
{{- $refused := list
  (list "nameOverride" $v.nameOverride (not $v.fullnameOverride) "an empty fullnameOverride")
  (list "serviceAccount.annotations" ($v.serviceAccount).annotations (not ($v.pod).serviceAccountName) "an empty pod.serviceAccountName")
  (list "service.sourceRanges" ($v.service).sourceRanges $v.singleEndpoint "singleEndpoint")
  (list "service.className" ($v.service).className $v.singleEndpoint "singleEndpoint")
  (list "dedicatedControllers.resources" $controllers.resources $controllers.enabled "dedicatedControllers.enabled")
  (list "dedicatedControllers.storage.size" ($controllers.storage).size $controllers.enabled "dedicatedControllers.enabled")
  (list "dedicatedControllers.storage.class" ($controllers.storage).class $controllers.enabled "dedicatedControllers.enabled")
  (list "dedicatedControllers.pod" $controllers.pod $controllers.enabled "dedicatedControllers.enabled")
  (list "dedicatedControllers.enabled" $controllers.enabled (le (int $v.replicas) 100) "at most 100 replicas, as the controllers' ids begin at 100")
  (list (print "external.type " $type) (include "moldau.routedBySni" .) $secure "tls.secret, and tls.open other than clients: it routes by the host name in the TLS handshake")
  (list (print "external.type " $type) $proxied (not $v.singleEndpoint) "an empty singleEndpoint")
  (list "external.type TLSRoute" (eq $type "TLSRoute") $external.gateways "external.gateways")
  (list "external.gateways" $external.gateways (eq $type "TLSRoute") "external.type TLSRoute")
  (list "external.className" $external.className (has $type (list "LoadBalancer" "Ingress")) "external.type LoadBalancer or Ingress")
  (list "external.sourceRanges" $external.sourceRanges (eq $type "LoadBalancer") "external.type LoadBalancer")
  (list "external.port" $external.port (or $proxied (eq $type "LoadBalancer")) "an external.type other than NodePort")
  (list "external.host" $external.host $type "external.type")
  (list "external.labels" $external.labels $type "external.type")
  (list "external.annotations" $external.annotations $type "external.type")
  (list "external.tlsSecret" $external.tlsSecret (and $type $secure) "external.type, tls.secret, and tls.open other than clients")
  (list "external.tlsSecret" $external.tlsSecret (ne (toString $external.tlsSecret) $v.tls.secret) "another name than tls.secret")
  (list "external.issuerRef" $external.issuerRef $external.tlsSecret "external.tlsSecret")
  (list "external.issuerRef" $external.issuerRef (or $external.host (ne $type "NodePort")) "external.host, as machines have no names")
  (list "tls.issuerRef" $v.tls.issuerRef (and $v.tls.secret $v.tls.certManager) "tls.secret and tls.certManager")
  (list "apply.annotations" $apply.annotations $apply.files "apply.files")
  (list "apply.podLabels" $apply.podLabels $apply.files "apply.files")
  (list "apply.podAnnotations" $apply.podAnnotations $apply.files "apply.files")
  (list "monitoringLabels" $v.monitoringLabels $v.monitoring "monitoring")
  (list "strimzi.userOperator" $strimzi.userOperator $v.tls.secret "tls.secret, without which there are no users or ACLs")
  (list "strimzi.ignoredUsers" $strimzi.ignoredUsers $strimzi.userOperator "strimzi.userOperator")
  (list "strimzi.image" $strimzi.image $operator "strimzi.topicOperator or strimzi.userOperator")
  (list "strimzi.cluster" $strimzi.cluster $operator "strimzi.topicOperator or strimzi.userOperator")
  (list "strimzi.resources" $strimzi.resources $operator "strimzi.topicOperator or strimzi.userOperator")
}}
{{- $unused := list
  (list "rackFromMachine" $v.rackFromMachine (not $v.rackFromZone) "rackFromZone to be false")
  (list "external.type" $type (not $v.singleEndpoint) "an empty singleEndpoint")
  (list "external.firstNodePort" (ne (int $external.firstNodePort) 31090) (eq $type "NodePort") "external.type NodePort")
  (list "external.domain" (ne $external.domain "kafka.example.com") (or $proxied (and (eq $type "LoadBalancer") (not $external.host))) "an external.type that uses it")
  (list "tls.users" (ne $v.tls.users "moldau-users") $v.tls.secret "tls.secret")
  (list "tls.certManager" $v.tls.certManager $v.tls.secret "tls.secret")
  (list "tls.open" $v.tls.open $v.tls.secret "tls.secret")
  (list "tls.names" $v.tls.names (and $v.tls.secret $v.tls.certManager) "tls.secret and tls.certManager")
  (list "bucket.endpoint" $bucket.endpoint $bucket.url "bucket.url")
  (list "bucket.region" $bucket.region $bucket.url "bucket.url")
  (list "bucket.roleArn" $bucket.roleArn $bucket.url "bucket.url")
  (list "bucket.secret" (without (list $bucket.secret | compact) "moldau-bucket") (and $bucket.url (not $bucket.roleArn)) "bucket.url, and an empty bucket.roleArn")
  (list "bucket.keySecret" (without (list $bucket.keySecret | compact) "moldau-bucket-key") $bucket.url "bucket.url")
  (list "bucket.backupIntervalMs" (not (has (int $bucket.backupIntervalMs) (list 0 3600000))) $bucket.url "bucket.url")
  (list "restore.acceptGaps" $restore.acceptGaps $restore.from "restore.from")
  (list "restore.secret" $restore.secret $restore.from "restore.from")
  (list "restore.options" $restore.options $restore.from "restore.from")
  (list "apply.passwordSecret" (without (list $apply.passwordSecret | compact) "moldau-passwords") $apply.files "apply.files")
  (list "apply.args" $apply.args $apply.files "apply.files")
  (list "docsUrl" $v.docsUrl $v.monitoring "monitoring")
}}
{{- range $kind, $rows := dict "refused" $refused "unused" $unused }}
{{ $kind }}:
  {{- range $rows }}
  {{- if and (index . 1) (not (index . 2)) }}
  - {{ printf "%s needs %s" (index . 0) (index . 3) | quote }}
  {{- end }}
  {{- end }}
{{- end }}
{{- end }}

{{- define "moldau.checkValues" }}
{{- if eq (toString .Values.enabled) "false" }}
{{- fail "enabled: false needs a parent chart whose dependency has the condition moldau.enabled" }}
{{- end }}
{{- if and (gt (int .Values.controllers) (int .Values.replicas)) (not (.Values.dedicatedControllers).enabled) }}
{{- fail (printf "controllers: %d needs %d replicas or more" (int .Values.controllers) (int .Values.controllers)) }}
{{- end }}
{{- with (include "moldau.unmetNeeds" . | fromYaml).refused }}
{{- fail (join "; " .) }}
{{- end }}
{{- $disks := list }}
{{- range .Values.storage.moreDisks }}
{{- if has .name $disks }}
{{- fail (printf "storage.moreDisks: two disks have the name %s" .name) }}
{{- end }}
{{- $disks = append $disks .name }}
{{- end }}
{{- end }}

{{/* Refuses an option of config that another value sets too. Its arguments are the root and a container's env. */}}
{{- define "moldau.checkConfigApplies" }}
{{- $root := first . }}
{{- $taken := list }}
{{- range last . }}
{{- $taken = append $taken .name }}
{{- end }}
{{- range $name, $_ := include "moldau.impliedOptions" $root | fromYaml }}
{{- if hasPrefix "MOLDAU_" $name }}
{{- $taken = append $taken $name }}
{{- end }}
{{- end }}
{{- /* The first variable has the value from config, and the second is set only if its secret exists. */}}
{{- range $key, $_ := omit $root.Values.config "http.listener" "link.secret.key" }}
{{- range list "KAFKA_" "MOLDAU_" }}
{{- $variable := print . (include "moldau.variable" $key) }}
{{- if has $variable $taken }}
{{- fail (printf "config: remove %s, as other values determine it (the variable %s)" $key $variable) }}
{{- end }}
{{- end }}
{{- end }}
{{- /* The root file system is read-only, so /tmp is the only place off the volumes where a node would start. */}}
{{- range $key, $value := pick $root.Values.config "log.dirs" "log.dir" "metadata.log.dir" }}
{{- if regexMatch "(^|[\\[, ])/+tmp([\\]/, ]|$)" (toString $value) }}
{{- fail (printf "config: remove %s, as /tmp is emptied with its pod. For more disks, use storage.moreDisks" $key) }}
{{- end }}
{{- end }}
{{- end }}

{{/* The list of voters only founds the quorum. lookup finds nothing under `helm template`. */}}
{{- define "moldau.checkVotersStay" }}
{{- $name := include "moldau.name" . }}
{{- $live := lookup "v1" "ConfigMap" .Release.Namespace $name }}
{{- $before := dig "data" "KAFKA_CONTROLLER_QUORUM_VOTERS" "" $live }}
{{- $after := include "moldau.voters" . }}
{{- $allowed := dig "metadata" "annotations" "moldau/allow-voters" "" $live }}
{{- if and $before (not (has $after (list $before $allowed))) (not (hasKey .Values.config "controller.quorum.voters")) }}
{{- fail (printf "controllers or dedicatedControllers.enabled would change the voters of a running cluster from %s. Keep both values. To override, if you change the quorum yourself with `moldau controller`: kubectl -n %s annotate --overwrite configmap %s moldau/allow-voters=%s" $before .Release.Namespace $name $after) }}
{{- end }}
{{- end }}
