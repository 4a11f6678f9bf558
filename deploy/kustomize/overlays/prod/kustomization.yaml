# Never two nodes on one machine, and replicas in several zones. Sizes are a beginning: the disks should hold
# what is written within the retention time, three times; the memory beyond 1 GiB serves as cache.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: moldau
resources:
  - ../../base
components:
  - ../../components/rack-zone
  - ../../components/monitoring
images:
  - name: moldau
    newName: registry.example.com/moldau
    newTag: 0.5.0
patches:
  - patch: |-
      apiVersion: apps/v1
      kind: StatefulSet
      metadata:
        name: moldau
      spec:
        template:
          spec:
            affinity:
              podAntiAffinity:
                requiredDuringSchedulingIgnoredDuringExecution:
                  - topologyKey: kubernetes.io/hostname
                    labelSelector:
                      matchLabels:
                        app.kubernetes.io/name: moldau
                        app.kubernetes.io/component: broker
            containers:
              - name: moldau
                resources:
                  requests:
                    cpu: "2"
                    memory: 8Gi
                  limits:
                    memory: 8Gi
        volumeClaimTemplates:
          - metadata:
              name: data
            spec:
              accessModes: [ReadWriteOnce]
              resources:
                requests:
                  storage: 100Gi
