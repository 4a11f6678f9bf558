# Every broker serves the schema registry on port 8081, with TLS and authentication if the component tls is used too.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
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
                env:
                  # Repeated here so that it precedes the variable that refers to it.
                  - name: REGISTRY_SCHEME
                  - name: MOLDAU_SCHEMA_REGISTRY_LISTENER
                    value: $(REGISTRY_SCHEME)://:8081
                ports:
                  - name: schema-registry
                    containerPort: 8081
  - patch: |-
      apiVersion: v1
      kind: Service
      metadata:
        name: moldau
      spec:
        ports:
          - name: schema-registry
            port: 8081
            targetPort: schema-registry
  - target:
      kind: NetworkPolicy
      name: moldau
    patch: |-
      - op: add
        path: /spec/ingress/0/ports/-
        value:
          port: schema-registry
