# The permissions that `--runtime kubernetes` needs, all in one namespace.
#
#   kubectl apply --namespace <namespace> --filename kubernetes-role.yml
#   kubectl create rolebinding overcast-cfn --namespace <namespace> --role overcast-cfn --user <user>
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: overcast-cfn
rules:
  - apiGroups: [""]
    resources: [pods]
    verbs: [create, get, list, watch, patch, delete]
  - apiGroups: [""]
    resources: [secrets, services, persistentvolumeclaims]
    verbs: [create, list, delete]
  - apiGroups: [""]
    resources: [services]
    verbs: [patch]
  - apiGroups: [""]
    resources: [pods/log, pods/proxy]
    verbs: [get]
  - apiGroups: [""]
    resources: [pods/exec, pods/portforward]
    verbs: [create, get]
