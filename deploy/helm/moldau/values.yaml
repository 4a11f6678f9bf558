# What these give is the same as deploy/kustomize, piece for piece.
image:
  repository: moldau  # not published: import it on each machine, or name your own registry
  tag: latest
  pullPolicy: IfNotPresent
  pullSecrets: []  # names

replicas: 3
# The first so many pods decide together: 1, 3 or 5. Don't change it later on.
controllers: 3
# Rejects a lower number of replicas until those brokers have left the cluster. Needs Kubernetes 1.30, and permission
# to create a ValidatingAdmissionPolicy, which is cluster-scoped.
scalingPolicy: false

# Options of the nodes, as docs/options.md names them: log.retention.hours: 24
config: {}

storage:
  size: 10Gi
  class: ""  # the cluster's own default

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
# More of the pods' spec, as it is: nodeSelector, tolerations, priorityClassName.
pod: {}

# Clients outside of Kubernetes.
external:
  # NodePort: through the machines' ports firstNodePort, the next for the next pod, and so on.
  # LoadBalancer: through one for each pod, which you name moldau-0.DOMAIN, moldau-1.DOMAIN and so on.
  type: ""
  firstNodePort: 31090
  domain: kafka.example.com

# Clients connect to port 9093 by TLS, log in, and may do what ACLs allow; nodes prove to each other who they are.
# The HTTP port speaks TLS too. docs/runbooks/kubernetes.md tells what the secrets hold.
tls:
  # With tls.crt, tls.key and ca.crt, such as moldau-tls. Empty: everything is open.
  secret: ""
  # With initial.users and client.properties.
  users: moldau-users
  # cert-manager makes the first secret, and renews it in time.
  certManager: false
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

# Objects for the Prometheus operator, and dashboards for Grafana's sidecar.
monitoring: false
# Where a browser finds the folder docs/ of this version, for the links in alerts:
# https://git.example.com/moldau/blob/main/docs
docsUrl: ""
