# The component apply for a cluster with the component tls. The Job logs in as commands in the nodes' pods do, but does
# not get the nodes' key.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
components:
  - ../apply
patches:
  - patch: |-
      apiVersion: batch/v1
      kind: Job
      metadata:
        name: moldau-apply
      spec:
        template:
          spec:
            initContainers:
              - name: wait
                env: &env
                  # Repeated here so that it precedes the variables that refer to it.
                  - name: NAMESPACE
                  - {name: MOLDAU_BROKERS, value: "moldau.$(NAMESPACE):9093"}
                  - {name: MOLDAU_REGISTRY, value: "https://moldau.$(NAMESPACE):8081"}
                  - {name: MOLDAU_COMMAND_CONFIG, value: /etc/moldau/users/client.properties}
                volumeMounts: &mounts
                  - {name: tls, mountPath: /etc/moldau/tls, readOnly: true}
                  - {name: users, mountPath: /etc/moldau/users, readOnly: true}
            containers:
              - name: apply
                env: *env
                volumeMounts: *mounts
            volumes:
              - name: tls
                secret:
                  secretName: moldau-tls
                  defaultMode: 0440
                  items: [{key: ca.crt, path: ca.crt}]
              - name: users
                secret: {secretName: moldau-users, defaultMode: 0440}
