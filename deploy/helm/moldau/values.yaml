# docs/runbooks/helm.md has examples. The defaults give the same objects as deploy/kustomize/base.

# Objects are named like the release. These rename them: to RELEASE-nameOverride, or to fullnameOverride. A renamed
# cluster has new, empty volumes, so don't change them later on.
nameOverride: ""
fullnameOverride: ""
# For the condition of a parent chart's dependency.
enabled: true

# On every object and pod, but not on volume claims.
commonLabels: {}
commonAnnotations: {}

image:
  repository: moldau  # not published: import it on each machine, or name your own registry
  tag: latest
  pullPolicy: IfNotPresent
  pullSecrets: []  # names

replicas: 3
# The first so many pods decide together: 1, 3 or 5. Don't change it later on.
controllers: 3
# The controllers run in a StatefulSet of their own, and all replicas are only brokers. For a new cluster.
dedicatedControllers:
  enabled: false
  resources: {}  # empty: as the brokers
  storage:
    size: ""  # empty: 10Gi
    class: ""  # empty: storage.class
  pod: {}  # each field replaces that of pod
# Rejects a lower number of replicas until those brokers have left the cluster. Needs Kubernetes 1.30, and permission
# to create a ValidatingAdmissionPolicy, which is cluster-scoped.
scalingPolicy: false

# Options of the nodes, as docs/options.md names them: log.retention.hours: 24
# A pod does not start with an unknown one.
config: {}

storage:
  size: 10Gi
  class: ""  # the cluster's own default
  # Of the volume claims.
  labels: {}
  annotations: {}
  # More volumes for each broker: [{name: b, size: 1Ti, class: slow}]. Size and class default to those above.
  moreDisks: []

resources:
  requests:
    cpu: 500m
    memory: 1Gi
  limits:
    memory: 2Gi

# Never two nodes on one machine; otherwise only if there are enough.
oneNodePerMachine: false
# Replicas in different zones. Kubernetes 1.35, or the gate PodTopologyLabelsAdmission.
rackFromZone: false
# Replicas on different machines, even if pods share them. rackFromZone takes precedence.
rackFromMachine: false
# Merged into the spec of the nodes' pods: nodeSelector, tolerations, affinity, topologySpreadConstraints,
# securityContext, serviceAccountName, volumes, more containers, or any other field.
pod: {}
podLabels: {}
podAnnotations: {}
# Merged into the nodes' container.
container:
  env: []
  envFrom: []
  volumeMounts: []
  securityContext: {}
  # Their periods, timeouts and thresholds.
  startupProbe: {}
  livenessProbe: {}
  readinessProbe: {}
# Pods name no user or group, so that OpenShift can assign them.
openShift: false
serviceAccount:
  annotations: {}

# The Service that clients connect to first. It is a load balancer if singleEndpoint is set.
service:
  labels: {}
  annotations: {}
  className: ""  # of the load balancer
  sourceRanges: []  # that the load balancer admits: [10.0.0.0/8]

# Clients outside of Kubernetes.
external:
  # NodePort: through the machines' ports firstNodePort, the next for the next pod, and so on.
  # LoadBalancer: through one for each pod, which you name moldau-0.DOMAIN, moldau-1.DOMAIN and so on.
  # Ingress, TLSRoute, Route: through a proxy that passes TLS on by those names. Clients start at moldau.DOMAIN.
  # ClusterIP: the same, with only the Services, for a proxy that you configure yourself.
  type: ""
  firstNodePort: 31090
  domain: kafka.example.com
  # Another name for each broker, with {pod} or {ordinal}: kafka-{ordinal}.example.com
  host: ""
  port: 0  # 0: 9094 for load balancers, 443 for a proxy
  # Of each Ingress or route, or else of each Service. In annotations, {host} is the broker's name.
  labels: {}
  annotations: {}
  className: ""  # of the load balancers or Ingresses
  sourceRanges: []  # that the load balancers admit: [10.0.0.0/8]
  gateways: []  # the parentRefs of each TLSRoute: [{name: public, namespace: gateways}]
  # With tls.crt and tls.key, for these clients alone. Empty: tls.secret.
  tlsSecret: ""
  # cert-manager makes that secret with this issuer: {name: public, kind: ClusterIssuer}
  issuerRef: {}

# Clients connect to port 9093 by TLS, log in, and may do what ACLs allow; nodes prove to each other who they are.
# The HTTP port speaks TLS too. docs/runbooks/kubernetes.md tells what the secrets hold.
tls:
  # With tls.crt, tls.key and ca.crt, such as moldau-tls. Empty: everything is open.
  secret: ""
  # With initial.users and client.properties.
  users: moldau-users
  # cert-manager makes the first secret, and renews it in time.
  certManager: false
  # With this issuer: {name: vault, kind: ClusterIssuer}. Empty: with a new authority for this cluster alone.
  issuerRef: {}
  # More names for that certificate: those by which clients outside of Kubernetes connect.
  names: []
  # While a running cluster is closed: "clients" also come to port 9092 as before; then only "nodes" also accept
  # connections without TLS from each other.
  open: ""

# The secret whose entry "key" encrypts the credentials of links. If it does not exist, they are stored in plain text.
linkKeySecret: moldau-link-key

# Tiered storage and backups. docs/runbooks/kubernetes.md describes the secrets.
bucket:
  url: ""  # s3://BUCKET/PREFIX, with a prefix for this cluster alone. Empty: no bucket
  endpoint: ""  # of an S3-compatible server. Empty: Amazon S3
  region: ""
  # With the entry "credentials".
  secret: moldau-bucket
  # An IAM role that the pods assume with their service account's token, instead of that secret.
  roleArn: ""
  # With the entry "key". Empty: objects are not encrypted, and there are no backups.
  keySecret: moldau-bucket-key
  backupIntervalMs: 3600000  # 0: no schedule

# Restores a backup into blank pods before their first start.
restore:
  from: ""  # the old cluster's bucket.url
  backup: 0  # its id
  acceptGaps: false  # goes on without the records of missing or damaged objects
  # Options of that bucket which differ from the new one's, such as bucket.region: eu-west-1.
  options: {}
  # With the entry "credentials", if that bucket needs others. Keep it until the tiers are copied.
  secret: ""

# HOST:PORT. All clients are told this one address, and any broker takes what is another's.
singleEndpoint: ""

# Every broker serves the schema registry on port 8081, with TLS and authentication if tls.secret is set.
schemaRegistry: false

# Topics, users, ACLs, quotas and schemas, which a Job applies after each install and upgrade. See docs/apply.md.
apply:
  # File name: text. YAML files, and the schemas that they name. Empty: no Job.
  files: {}
  # With one entry for each user, named after the user.
  passwordSecret: moldau-passwords
  args: []  # such as [--prune=acls, --yes]
  annotations: {}  # of the Job
  podLabels: {}
  podAnnotations: {}

# Strimzi's operators for KafkaTopic and KafkaUser resources. See docs/runbooks/strimzi.md.
strimzi:
  topicOperator: false
  userOperator: false
  # Regular expressions for users besides admin. The operator removes all others that have no KafkaUser.
  ignoredUsers: []
  cluster: ""  # the resources' label strimzi.io/cluster. Empty: the name of this cluster
  image: ""  # empty: quay.io/strimzi/operator:1.2.0
  resources: {}

# Objects for the Prometheus operator, and dashboards for Grafana's sidecar.
monitoring: false
monitoringLabels: {}  # by which Prometheus selects them: {release: kube-prometheus-stack}
# Where a browser finds the folder docs/ of this version, for the links in alerts:
# https://git.example.com/moldau/blob/main/docs
docsUrl: ""
