# Evaluated once for each Moldau pod in the StatefulSet's namespace; the request must pass for all of them.
#
# A broker that has left the cluster fails its readiness probe, so a pod that is not ready may be removed. The pods
# carry all that the policy needs, because a request to the scale subresource has neither labels nor annotations.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: moldau-scaling
  labels:
    app.kubernetes.io/name: moldau
spec:
  failurePolicy: Fail
  paramKind:
    apiVersion: v1
    kind: Pod
  matchConstraints:
    resourceRules:
      - apiGroups: [apps]
        apiVersions: [v1]
        operations: [UPDATE]
        resources: [statefulsets, statefulsets/scale]
  matchConditions:
    # A Scale omits a count of 0.
    - name: scale-down
      expression: object.spec.?replicas.orValue(0) < oldObject.spec.?replicas.orValue(0)
    - name: pod-of-a-statefulset
      expression: "'statefulset.kubernetes.io/pod-name' in params.metadata.labels"
    - name: no-override
      expression: params.metadata.?annotations[?'moldau/allow-scale-down'].orValue('') != 'true'
  variables:
    - name: replicas
      expression: object.spec.?replicas.orValue(0)
    - name: pod
      expression: params.metadata.name
    - name: ordinal
      expression: int(variables.pod.substring(variables.pod.lastIndexOf('-') + 1))
    - name: own
      expression: variables.pod == request.name + '-' + string(variables.ordinal)
    - name: removed
      expression: >-
        variables.own && variables.ordinal >= variables.replicas && variables.ordinal < oldObject.spec.replicas
    - name: voters
      expression: int(params.metadata.?annotations[?'moldau/voters'].orValue('0'))
    # Dedicated controllers belong to another StatefulSet, and share the brokers' headless service.
    - name: voter
      expression: >-
        variables.ordinal < variables.voters &&
        (variables.own || params.spec.?subdomain.orValue('') == request.name + '-nodes')
    - name: ready
      expression: params.status.?conditions.orValue([]).exists(c, c.type == 'Ready' && c.status == 'True')
    - name: kubectl
      expression: "'kubectl -n ' + request.namespace"
    - name: override
      expression: >-
        'To override: ' + variables.kubectl + ' annotate pod ' + variables.pod + ' moldau/allow-scale-down=true'
  validations:
    - expression: "!variables.removed || variables.replicas >= variables.voters"
      messageExpression: >-
        'the first ' + string(variables.voters) + ' pods are the voters of the controller quorum. ' +
        'Keep at least ' + string(variables.voters) + ' replicas. ' + variables.override
    - expression: "!variables.removed || !variables.ready"
      messageExpression: >-
        variables.pod + ' is in service and may hold data. First run: ' +
        variables.kubectl + ' exec ' + request.name + '-0 -- moldau cluster resize ' + string(variables.replicas) +
        ' --wait. A few seconds after that, the pod is no longer ready and can be removed. ' + variables.override
    # Without a quorum no pod is ready, and a failed zone takes a voter with it.
    - expression: "!variables.voter || variables.ready"
      messageExpression: >-
        'the voter ' + variables.pod + ' is not ready, so other pods may be unready although they hold data. ' +
        'Wait until it is ready. ' + variables.override
