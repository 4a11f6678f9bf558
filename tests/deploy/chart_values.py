"""An example for every key of the chart's schema, and where its effect shows."""

from typing import Any, NamedTuple


class Case(NamedTuple):
    value: Any
    place: str  # KIND/NAME, and a path in that object
    effect: str  # a part of the YAML there, which is missing without the value
    needs: dict[str, Any] | None = None


POD = "StatefulSet/moldau spec.template.spec"
NODE = f"{POD}.containers.0"
CLAIMS = "StatefulSet/moldau spec.volumeClaimTemplates"
CONTROLLERS = "StatefulSet/moldau-controller spec"
OPTIONS = "ConfigMap/moldau data"
JOB = "Job/moldau-apply spec.template"
OPERATOR = "Deployment/moldau-user-operator spec.template.spec.containers.0"
MARK, MARKED = {"example.org/team": "shop"}, "example.org/team: shop"
ISSUER = {"name": "vault", "kind": "ClusterIssuer"}

TLS = {"tls.secret": "moldau-tls"}
ISSUED = {**TLS, "tls.certManager": True}
BALANCED = {"external.type": "LoadBalancer"}
DEDICATED = {"dedicatedControllers.enabled": True}
SINGLE = {"singleEndpoint": "kafka.example.org:9092"}
BUCKET = {"bucket.url": "s3://b/new"}
RESTORED = {**BUCKET, "restore": {"from": "s3://b/old", "backup": 1}}
FILES = {"apply.files": {"shop.yaml": "topics: []"}}
USERS = {**TLS, "strimzi.userOperator": True}

# Only a parent chart sets these. test_chart_values.py installs one.
OF_A_PARENT = {"global", "enabled"}
CASES = {
    "nameOverride": Case("kafka", "StatefulSet/moldau-kafka spec.serviceName", "moldau-kafka-nodes"),
    "fullnameOverride": Case("kafka", "StatefulSet/kafka spec.serviceName", "kafka-nodes"),
    "commonLabels": Case(MARK, "StatefulSet/moldau spec.template.metadata.labels", MARKED),
    "commonAnnotations": Case(MARK, "Service/moldau-nodes metadata.annotations", MARKED),
    "image.repository": Case("example.org/m", f"{NODE}.image", "example.org/m:"),
    "image.tag": Case("v9", f"{NODE}.image", ":v9"),
    "image.pullPolicy": Case("Always", f"{NODE}.imagePullPolicy", "Always"),
    "image.pullSecrets": Case(["mine"], f"{POD}.imagePullSecrets", "name: mine"),
    "replicas": Case(7, "StatefulSet/moldau spec.replicas", "7"),
    "controllers": Case(5, OPTIONS, "4@moldau-4.", {"replicas": 5}),
    "dedicatedControllers.enabled": Case(True, OPTIONS, "102@moldau-controller-2."),
    "dedicatedControllers.resources": Case({"limits": {"memory": "3Gi"}}, CONTROLLERS, "memory: 3Gi", DEDICATED),
    "dedicatedControllers.storage.size": Case("3Gi", CONTROLLERS, "storage: 3Gi", DEDICATED),
    "dedicatedControllers.storage.class": Case("fast", CONTROLLERS, "storageClassName: fast", DEDICATED),
    "dedicatedControllers.pod": Case({"nodeSelector": MARK}, f"{CONTROLLERS}.template.spec", MARKED, DEDICATED),
    "scalingPolicy": Case(True, "ValidatingAdmissionPolicyBinding/moldau-scaling.moldau.moldau spec", "Deny"),
    "config": Case({"num.partitions": 7}, OPTIONS, "KAFKA_NUM_PARTITIONS: '7'"),
    "storage.size": Case("3Ti", CLAIMS, "storage: 3Ti"),
    "storage.class": Case("fast", CLAIMS, "storageClassName: fast"),
    "storage.labels": Case(MARK, f"{CLAIMS}.0.metadata.labels", MARKED),
    "storage.annotations": Case(MARK, f"{CLAIMS}.0.metadata.annotations", MARKED),
    "storage.moreDisks": Case([{"name": "b", "size": "3Ti", "class": "slow"}], f"{CLAIMS}.1",
                              "{name: data-b}, spec: {accessModes: [ReadWriteOnce], resources: {requests: "
                              "{storage: 3Ti}}, storageClassName: slow"),
    "resources": Case({"limits": {"cpu": "7"}}, f"{NODE}.resources.limits", "cpu: '7'"),
    "oneNodePerMachine": Case(True, f"{POD}.affinity", "requiredDuringScheduling"),
    "rackFromZone": Case(True, f"{NODE}.env", "topology.kubernetes.io/zone"),
    "rackFromMachine": Case(True, f"{NODE}.env", "spec.nodeName"),
    "pod": Case({"terminationGracePeriodSeconds": 617}, f"{POD}.terminationGracePeriodSeconds", "617"),
    "podLabels": Case(MARK, "StatefulSet/moldau spec.template.metadata.labels", MARKED),
    "podAnnotations": Case(MARK, "StatefulSet/moldau spec.template.metadata.annotations", MARKED),
    "container.env": Case([{"name": "MINE", "value": "x"}], f"{NODE}.env", "MINE"),
    "container.envFrom": Case([{"secretRef": {"name": "mine"}}], f"{NODE}.envFrom.1", "mine"),
    "container.volumeMounts": Case([{"name": "tmp", "mountPath": "/mine"}], f"{NODE}.volumeMounts", "/mine"),
    "container.securityContext": Case({"readOnlyRootFilesystem": False}, f"{NODE}.securityContext",
                                      "readOnlyRootFilesystem: false"),
    **{f"container.{probe}Probe.{field}": Case(617, f"{NODE}.{probe}Probe.{field}", "617")
       for probe in ("startup", "liveness", "readiness")
       for field in ("initialDelaySeconds", "periodSeconds", "timeoutSeconds", "failureThreshold")},
    "openShift": Case(True, f"{POD}.securityContext",
                      "{fsGroupChangePolicy: OnRootMismatch, runAsNonRoot: true, seccompProfile:"),
    "serviceAccount.annotations": Case(MARK, "ServiceAccount/moldau metadata.annotations", MARKED),
    "service.labels": Case(MARK, "Service/moldau metadata.labels", MARKED),
    "service.annotations": Case(MARK, "Service/moldau metadata.annotations", MARKED),
    "service.className": Case("inner", "Service/moldau spec.loadBalancerClass", "inner", SINGLE),
    "service.sourceRanges": Case(["10.0.0.0/8"], "Service/moldau spec.loadBalancerSourceRanges", "10.0", SINGLE),
    "external.type": Case("Ingress", "Ingress/moldau-external-2 spec.rules.0.host", "moldau-2.kafka.example.com", TLS),
    "external.firstNodePort": Case(32000, "Service/moldau-external-2 spec", "32002", {"external.type": "NodePort"}),
    "external.domain": Case("example.org", f"{NODE}.env", "{name: DOMAIN, value: example.org}", BALANCED),
    "external.host": Case("k{ordinal}.example.org", f"{NODE}.env", "EXTERNAL://k{ordinal}.example.org:9094", BALANCED),
    "external.port": Case(617, "Service/moldau-external-2 spec.ports.0.port", "617", BALANCED),
    "external.labels": Case(MARK, "Service/moldau-external-2 metadata.labels", MARKED, BALANCED),
    "external.annotations": Case({"dns": "{host}"}, "Service/moldau-external-2 metadata.annotations",
                                 "dns: moldau-2.kafka.example.com", BALANCED),
    "external.className": Case("inner", "Service/moldau-external-2 spec.loadBalancerClass", "inner", BALANCED),
    "external.sourceRanges": Case(["10.0.0.0/8"], "Service/moldau-external-2 spec.loadBalancerSourceRanges", "10.0",
                                  BALANCED),
    "external.gateways": Case([{"name": "public"}], "TLSRoute/moldau-external spec.parentRefs", "public",
                              {**TLS, "external.type": "TLSRoute", "external.gateways": [{"name": "other"}]}),
    "external.tlsSecret": Case("public", f"{POD}.volumes", "secretName: public", {**TLS, **BALANCED}),
    **{f"external.issuerRef.{field}": Case("mine", f"Certificate/moldau-external spec.issuerRef.{field}", "mine", {
        **TLS, **BALANCED, "external.tlsSecret": "public", "external.issuerRef": ISSUER})
       for field in ("name", "kind", "group")},
    "tls.secret": Case("mine", f"{POD}.volumes", "secretName: mine"),
    "tls.users": Case("mine", f"{POD}.volumes", "secretName: mine", TLS),
    "tls.certManager": Case(True, "Certificate/moldau spec.secretName", "moldau-tls", TLS),
    **{f"tls.issuerRef.{field}": Case("mine", f"Certificate/moldau spec.issuerRef.{field}", "mine",
                                      {**ISSUED, "tls.issuerRef": ISSUER})
       for field in ("name", "kind", "group")},
    "tls.names": Case(["example.org"], "Certificate/moldau spec.dnsNames", "example.org", ISSUED),
    "tls.open": Case("clients", "Service/moldau spec.ports", "9092", TLS),
    "linkKeySecret": Case("mine", f"{NODE}.env", "name: mine"),
    "bucket.url": Case("s3://b/mine", OPTIONS, "s3://b/mine"),
    "bucket.endpoint": Case("https://store", f"{OPTIONS}.KAFKA_BUCKET_ENDPOINT", "store", BUCKET),
    "bucket.region": Case("mars", f"{OPTIONS}.KAFKA_BUCKET_REGION", "mars", BUCKET),
    "bucket.secret": Case("mine", f"{POD}.volumes", "secretName: mine", BUCKET),
    "bucket.roleArn": Case("arn:mine", f"{OPTIONS}.AWS_ROLE_ARN", "arn:mine", BUCKET),
    "bucket.keySecret": Case("mine", f"{POD}.volumes", "secretName: mine", BUCKET),
    "bucket.backupIntervalMs": Case(617, f"{OPTIONS}.KAFKA_BACKUP_INTERVAL_MS", "617", BUCKET),
    "restore.from": Case("s3://b/mine", f"{OPTIONS}.RESTORE_FROM", "s3://b/mine", RESTORED),
    "restore.backup": Case(617, f"{OPTIONS}.RESTORE_BACKUP", "617", RESTORED),
    "restore.acceptGaps": Case(True, f"{POD}.initContainers.0.args", "--accept-gaps", RESTORED),
    "restore.secret": Case("mine", f"{POD}.volumes", "secretName: mine", RESTORED),
    "restore.options": Case({"bucket.region": "mars"}, f"{POD}.initContainers.0.args", "bucket.region=mars", RESTORED),
    "apply.files": Case({"shop.yaml": "topics: []"}, "ConfigMap/moldau-apply data", "topics"),
    "apply.passwordSecret": Case("mine", f"{JOB}.spec.volumes", "secretName: mine", FILES),
    "apply.args": Case(["--yes"], f"{JOB}.spec.containers.0.args", "--yes", FILES),
    "apply.annotations": Case(MARK, "Job/moldau-apply metadata.annotations", MARKED, FILES),
    "apply.podLabels": Case(MARK, f"{JOB}.metadata.labels", MARKED, FILES),
    "apply.podAnnotations": Case(MARK, f"{JOB}.metadata.annotations", MARKED, FILES),
    "strimzi.topicOperator": Case(True, "Deployment/moldau-topic-operator spec", "topic_operator_run.sh"),
    "strimzi.userOperator": Case(True, OPERATOR, "user_operator_run.sh", TLS),
    "strimzi.ignoredUsers": Case(["old-.*"], f"{OPERATOR}.env", "^(admin|old-.*)$", USERS),
    "strimzi.cluster": Case("mine", f"{OPERATOR}.env", "strimzi.io/cluster=mine", USERS),
    "strimzi.image": Case("example.org/operator", f"{OPERATOR}.image", "example.org/operator", USERS),
    "strimzi.resources": Case({"limits": {"memory": "3Gi"}}, f"{OPERATOR}.resources", "3Gi", USERS),
    "singleEndpoint": Case("example.org:9092", f"{OPTIONS}.MOLDAU_SINGLE_ENDPOINT", "example.org:9092"),
    "schemaRegistry": Case(True, "Service/moldau spec.ports", "8081"),
    "monitoring": Case(True, "ServiceMonitor/moldau spec", "http"),
    "monitoringLabels": Case(MARK, "PrometheusRule/moldau metadata.labels", MARKED, {"monitoring": True}),
    "docsUrl": Case("https://example.org/docs", "PrometheusRule/moldau spec", "example.org/docs/runbooks",
                    {"monitoring": True}),
}
# Values with which the chart makes every kind of object and pod.
EVERYTHING = {**ISSUED, **DEDICATED, **BUCKET, **FILES, **USERS, "strimzi.topicOperator": True, "monitoring": True,
              "restore": {"from": "s3://b/old", "backup": 1}, "scalingPolicy": True, "schemaRegistry": True,
              "external": {"type": "Ingress", "tlsSecret": "public", "issuerRef": ISSUER},
              "storage.moreDisks": [{"name": "b"}], "config": {"num.partitions": 7}}
