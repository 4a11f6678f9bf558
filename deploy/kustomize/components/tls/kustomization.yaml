# Enables TLS, authentication and ACLs for clients, and mutual TLS between nodes. docs/runbooks/kubernetes.md
# describes the two secrets, and secure.md how to migrate an unsecured cluster.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
configMapGenerator:
  - name: moldau
    behavior: merge
    envs: [tls.env]
patches:
  - target:
      kind: StatefulSet
      labelSelector: app.kubernetes.io/name=moldau
    patch: |-
      apiVersion: apps/v1
      kind: StatefulSet
      metadata:
        name: moldau
      spec:
        template:
          metadata:
            annotations:
              # On each pod, so that Prometheus scrapes old and new pods during an update.
              prometheus.io/scheme: https
          spec:
            containers:
              - name: moldau
                env:
                  # Repeated here so that it precedes the variables that refer to it.
                  - name: NAMESPACE
                  - name: CLIENT_LISTENERS
                    value: SASL_SSL://:9093
                  - name: CLIENT_ADDRESSES
                    value: SASL_SSL://{pod}.moldau-nodes.$(NAMESPACE).svc:9093
                  - name: REGISTRY_SCHEME
                    value: https
                  # Not in the ConfigMap: it must change together with the probes.
                  - name: MOLDAU_HTTP_LISTENER
                    value: https://:9644
                startupProbe:
                  httpGet: {scheme: HTTPS}
                livenessProbe:
                  httpGet: {scheme: HTTPS}
                readinessProbe:
                  httpGet: {scheme: HTTPS}
                ports:
                  - containerPort: 9092
                    $patch: delete
                  - name: kafka-tls
                    containerPort: 9093
                # Nodes reload these files within seconds after Kubernetes updates them.
                volumeMounts:
                  - name: tls
                    mountPath: /etc/moldau/tls
                    readOnly: true
                  - name: users
                    mountPath: /etc/moldau/users
                    readOnly: true
            volumes:
              - name: tls
                secret:
                  secretName: moldau-tls
                  defaultMode: 0440
              - name: users
                secret:
                  secretName: moldau-users
                  defaultMode: 0440
  - target:
      kind: Service
      name: moldau(-nodes)?
    patch: |-
      apiVersion: v1
      kind: Service
      metadata:
        name: moldau
      spec:
        ports:
          - port: 9092
            $patch: delete
          - name: kafka-tls
            port: 9093
            targetPort: kafka-tls
  - target:
      kind: NetworkPolicy
      name: moldau
    patch: |-
      - op: test
        path: /spec/ingress/0/ports/0
        value:
          port: kafka
      - op: replace
        path: /spec/ingress/0/ports/0
        value:
          port: kafka-tls
  # Applies if the component monitoring comes before this one. All pods share a certificate, which has this name.
  - target:
      kind: ServiceMonitor
      name: moldau
    patch: |-
      - op: replace
        path: /spec/endpoints/0/tlsConfig
        value:
          serverName: moldau-0.moldau-nodes
          ca:
            secret: {name: moldau-tls, key: ca.crt}
