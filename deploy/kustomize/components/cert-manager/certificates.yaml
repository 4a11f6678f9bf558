# A CA for this cluster only: any certificate that it signs for moldau-node identifies a node.
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: moldau-self-signed
  labels:
    app.kubernetes.io/name: moldau
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: moldau-ca
  labels:
    app.kubernetes.io/name: moldau
spec:
  isCA: true
  commonName: moldau-ca
  secretName: moldau-ca
  duration: 87600h
  privateKey:
    algorithm: ECDSA
    size: 256
  issuerRef:
    name: moldau-self-signed
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: moldau
  labels:
    app.kubernetes.io/name: moldau
spec:
  ca:
    secretName: moldau-ca
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: moldau
  labels:
    app.kubernetes.io/name: moldau
spec:
  secretName: moldau-tls
  commonName: moldau-node
  # Add the names that clients outside Kubernetes use. If you change the namespace, change it here too.
  dnsNames:
    - moldau
    - moldau.moldau
    - moldau.moldau.svc
    - "*.moldau-nodes.moldau.svc"
    # Nodes connect to each other by these names. Each pod is listed, as a wildcard needs two dots after it.
    # There are twelve, so that new pods can join without a new certificate. Add to them for more pods.
    - moldau-0.moldau-nodes
    - moldau-1.moldau-nodes
    - moldau-2.moldau-nodes
    - moldau-3.moldau-nodes
    - moldau-4.moldau-nodes
    - moldau-5.moldau-nodes
    - moldau-6.moldau-nodes
    - moldau-7.moldau-nodes
    - moldau-8.moldau-nodes
    - moldau-9.moldau-nodes
    - moldau-10.moldau-nodes
    - moldau-11.moldau-nodes
    - localhost
  ipAddresses:
    - 127.0.0.1
  usages:
    - digital signature
    - key encipherment
    - server auth
    - client auth
  privateKey:
    algorithm: ECDSA
    size: 256
    encoding: PKCS8
  issuerRef:
    name: moldau
