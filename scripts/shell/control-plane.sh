#!/usr/bin/env bash
# The first process of the cluster of with-kubernetes.sh. Starts the control plane and the nodes, and
# exits when one of them fails and is not restarted.
set -euo pipefail
# shellcheck source=scripts/shell/restart.sh
source "$(dirname "$0")/restart.sh"
trap 'exit 0' TERM
node_script=$(dirname "$0")/node.sh
cd "$OVERCAST_TEST_CLUSTER"

etcd --data-dir etcd --unsafe-no-fsync --logger zap --log-level warn &>etcd.log &

keep_running kube-apiserver.log kube-apiserver --etcd-servers http://127.0.0.1:2379 \
  --bind-address "$CONTROL_PLANE" --advertise-address "$CONTROL_PLANE" \
  --endpoint-reconciler-type none --service-cluster-ip-range 10.202.0.0/16 \
  --tls-cert-file cert.pem --tls-private-key-file key.pem \
  --token-auth-file tokens.csv --authorization-mode RBAC --allow-privileged \
  --service-account-key-file cert.pem --service-account-signing-key-file key.pem \
  --service-account-issuer https://cluster.invalid \
  --kubelet-client-certificate cert.pem --kubelet-client-key key.pem \
  --kubelet-preferred-address-types InternalIP &
server=$!
until kubectl get --raw /readyz --request-timeout 5s &>/dev/null; do
  kill -0 "$server"
  sleep 0.5
done

common=(--kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port 0)
keep_running kube-scheduler.log kube-scheduler "${common[@]}" &
keep_running kube-controller-manager.log kube-controller-manager "${common[@]}" \
  --service-account-private-key-file key.pem \
  --root-ca-file cert.pem --flex-volume-plugin-dir "$PWD/plugins" \
  --node-monitor-period 2s --node-monitor-grace-period 20s &

for node in $NODES; do "$node_script" "$node" &>"node-$node.log" & done
wait -n
