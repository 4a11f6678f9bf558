apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: moldau
  labels:
    app.kubernetes.io/name: moldau
spec:
  jobLabel: app.kubernetes.io/instance
  selector:
    matchLabels:
      app.kubernetes.io/name: moldau
      app.kubernetes.io/component: nodes
  endpoints:
    - port: http
      interval: 15s
      # Each pod says whether it speaks TLS, so none is missed while an update changes that.
      relabelings:
        - action: replace
          sourceLabels: [__meta_kubernetes_pod_annotation_prometheus_io_scheme]
          regex: (https)
          targetLabel: __scheme__
      # The component tls replaces this by the cluster's certificate authority.
      tlsConfig:
        insecureSkipVerify: true
