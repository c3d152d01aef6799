#!/usr/bin/env bash
# Runs node number $1 of the cluster of with-kubernetes.sh in namespaces of its own.
#
# A line written to the named pipe node-<number>/stop ends all of the node's processes at once, like a
# power failure. A line written to node-<number>/start boots it again, with its disk intact.
set -euo pipefail
# shellcheck source=scripts/shell/restart.sh
source "$(dirname "$0")/restart.sh"

number=$1
name=node-$number
address=10.200.0.1$number
folder=$OVERCAST_TEST_CLUSTER
home=$folder/$name
cgroup=${folder##*/}/$name
socket=/run/containerd/containerd.sock

supervise() {
  mkdir -p "$home"/{lib,log,cni,sysctl}
  mkfifo "$home"/{stop,start}
  create_cgroups
  configure_containerd
  configure_kubelet
  while true; do
    unshare --net --mount --uts --ipc --pid --mount-proc --kill-child \
      "$0" "$number" --boot 8</proc/self/ns/net
    ip link delete "$name" 2>/dev/null || true # The kernel may have removed it already.
    read -r <"$home/start"
    # A kubelet spends seconds on each cgroup of a container that no longer exists.
    find /sys/fs/cgroup -depth -type d -path "*/$cgroup/*" -exec rmdir {} + || true
  done
}

create_cgroups() {
  local hierarchy file
  while read -r hierarchy; do
    mkdir -p "$hierarchy/$cgroup"
    # In cgroup v1, a new cpuset has no processors and no memory.
    for file in cpuset.cpus cpuset.mems; do
      [[ -e $hierarchy/$file ]] || continue
      tee "$hierarchy"/{"${cgroup%/*}","$cgroup"}/"$file" <"$hierarchy/$file" >/dev/null
    done
  done < <(findmnt --list --noheadings --types cgroup,cgroup2 --output TARGET)
}

configure_containerd() {
  local registry mirror=http://$CONTROL_PLANE:${OVERCAST_TEST_REGISTRY#*:}
  for registry in docker.io "$OVERCAST_TEST_REGISTRY"; do
    mkdir -p "$home/registries/$registry"
    printf 'server = "%s"\n[host."%s"]\n' "$mirror" "$mirror" >"$home/registries/$registry/hosts.toml"
  done
  cat >"$home/containerd.toml" <<END
version = 2
disabled_plugins = ["io.containerd.internal.v1.opt", "io.containerd.snapshotter.v1.aufs"]
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "$PAUSE_IMAGE"
  restrict_oom_score_adj = true # Lowering a score needs CAP_SYS_RESOURCE.
  disable_apparmor = true # Its profile would be loaded for the whole machine.
  cni = { bin_dir = "/usr/lib/cni", conf_dir = "$home/cni" }
  registry = { config_path = "$home/registries" }
END
  cat >"$home/cni/pods.conflist" <<END
{
  "cniVersion": "1.0.0",
  "name": "pods",
  "plugins": [
    {
      "type": "bridge",
      "isDefaultGateway": true,
      "hairpinMode": true,
      "ipam": { "type": "host-local", "subnet": "10.201.$number.0/24", "dataDir": "/run/cni" }
    },
    { "type": "portmap", "capabilities": { "portMappings": true } }
  ]
}
END
}

configure_kubelet() {
  cat >"$home/kubelet.yml" <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
containerRuntimeEndpoint: unix://$socket
cgroupDriver: cgroupfs
cgroupRoot: /$cgroup
protectKernelDefaults: true
failSwapOn: false
oomScoreAdj: $(</proc/self/oom_score_adj)
maxOpenFiles: $(ulimit -Hn)
resolvConf: ""
volumePluginDir: /var/lib/plugins
evictionHard: { memory.available: 100Mi }
imageGCHighThresholdPercent: 100
nodeLeaseDurationSeconds: 16 # Renewed every 4 seconds.
authentication: { x509: { clientCAFile: "$folder/cert.pem" }, webhook: { enabled: false } }
authorization: { mode: AlwaysAllow }
END
}

boot() {
  echo "$name" >/proc/sys/kernel/hostname
  mount --types tmpfs tmpfs /run
  mount --bind "$home/lib" /var/lib
  mount --bind "$home/log" /var/log
  shadow_kernel_settings
  mount --make-rshared /
  connect
  containerd --config "$home/containerd.toml" --log-level warn &>>"$folder/$name-containerd.log" &
  until [[ -S $socket ]]; do
    kill -0 $!
    sleep 0.1
  done
  keep_running "$folder/$name-kubelet.log" kubelet --config "$home/kubelet.yml" \
    --kubeconfig "$KUBECONFIG" --node-ip "$address" --housekeeping-interval 1m &
  # The size of the connection table is a setting of the whole machine.
  keep_running "$folder/$name-kube-proxy.log" kube-proxy --kubeconfig "$KUBECONFIG" \
    --cluster-cidr 10.201.0.0/16 --conntrack-max-per-core 0 \
    --oom-score-adj "$(</proc/self/oom_score_adj)" &
  read -r <"$home/stop" &
  wait -n
}

# A kubelet sets these for the whole machine. With protectKernelDefaults it only reads them, and in
# this mount namespace it reads files with the values that it expects.
shadow_kernel_settings() {
  local setting path
  for setting in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \
    kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
    path=${setting%=*}
    echo "${setting#*=}" >"$home/sysctl/${path##*/}"
    mount --bind "$home/sysctl/${path##*/}" "/proc/sys/$path"
  done
}

# File descriptor 8 is the network namespace of the control plane.
connect() {
  local other
  ip link add eth0 address "02:00:00:00:00:1$number" type veth peer name "$name" netns /proc/1/fd/8
  nsenter --net=/proc/1/fd/8 ip link set "$name" master nodes up
  exec 8<&-
  ip link set lo up
  ip address add "$address/24" dev eth0
  ip link set eth0 up
  ip route add default via "$CONTROL_PLANE"
  for other in $NODES; do
    ((other == number)) || ip route add "10.201.$other.0/24" via "10.200.0.1$other"
  done
  echo 1 >/proc/sys/net/ipv4/ip_forward
}

if [[ ${2-} == --boot ]]; then boot; else supervise; fi
