apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: moldau-scaling
  labels:
    app.kubernetes.io/name: moldau
spec:
  policyName: moldau-scaling
  validationActions: [Deny]
  # Without a namespace, this selects pods in the namespace of the StatefulSet.
  paramRef:
    selector:
      matchLabels:
        app.kubernetes.io/name: moldau
    parameterNotFoundAction: Allow
