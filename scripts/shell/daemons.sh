# shellcheck shell=bash
# Installs, starts and removes the daemons of with-docker.sh and with-kubernetes.sh.

START_SECONDS=60
STOP_SECONDS=20
POLICY=/usr/sbin/policy-rc.d # Controls whether packages may start services.

fail() {
  echo "$(basename "$0" .sh): $*" >&2
  exit 1
}

# Installs the Debian packages that the function $1 prints, without starting their services.
install_missing() (
  exec 9<"${BASH_SOURCE[0]}" # Lock so that concurrent runs install only once.
  flock 9
  mapfile -t missing < <("$1")
  ((${#missing[@]} == 0)) || install_packages "${missing[@]}" >&2
)

install_packages() {
  if [[ ! -e $POLICY ]]; then
    trap 'rm -f "$POLICY"' EXIT
    printf '#!/bin/sh\nexit 101\n' >"$POLICY"
    chmod +x "$POLICY"
  fi
  export DEBIAN_FRONTEND=noninteractive
  apt-get update -qq || true # Tolerate unreachable third-party sources.
  apt-get install -y -qq --no-install-recommends \
    -o DPkg::Lock::Timeout=300 -o Dpkg::Use-Pty=0 "$@"
}

# Creates $folder and names $cgroup. On exit, stops the command, calls the function $2 to stop the
# daemons, and removes both.
prepare_folder() {
  command=''
  stop_daemons=$2
  # Avoid TMPDIR, because socket paths are limited to 108 characters.
  folder=$(mktemp -d "/tmp/overcast-$1.XXXXXX")
  cgroup=${folder##*/}
  trap clean_up EXIT
  trap 'exit 129' HUP
  trap 'exit 130' INT
  trap 'exit 143' TERM
}

# Uses a new session so that Ctrl-C does not stop the daemon before its containers are removed.
# The process receives SIGTERM if this script is killed.
start() {
  setsid setpriv --pdeathsig TERM "$@" >"$folder/$1.log" 2>&1 </dev/null &
}

await() {
  local name=$1 pid=$2 deadline=$((SECONDS + START_SECONDS))
  shift 2
  until "$@" &>/dev/null; do
    if ! kill -0 "$pid" 2>/dev/null || ((SECONDS >= deadline)); then
      find "$folder" -maxdepth 1 -name '*.log' -exec tail --verbose --lines 20 {} + >&2
      fail "$name is not responding; see the last log lines above"
    fi
    sleep 0.1
  done
}

# Runs in the background, because bash defers traps until a foreground command exits. A new session
# lets us stop child processes too; npm does not forward signals to them.
run() {
  setsid env --default-signal=INT,QUIT "$@" <&0 &
  command=$!
  wait "$command"
}

clean_up() {
  local code=$?
  trap '' HUP INT TERM
  set +e
  stop "$command"
  "$stop_daemons"
  kill_leftovers
  unmount_leftovers
  find /sys/fs/cgroup -depth -type d \( -name "$cgroup" -o -path "*/$cgroup/*" \) -exec rmdir {} +
  rm -rf --one-file-system "$folder"
  exit "$code"
}

stop() {
  local leader=$1 deadline=$((SECONDS + STOP_SECONDS))
  [[ -n $leader ]] || return
  signal TERM "$leader"
  while signal 0 "$leader" && ((SECONDS < deadline)); do sleep 0.1; done
  signal KILL "$leader"
  wait "$leader" 2>/dev/null
}

# Signals the process group, or only the leader if it has not created the group yet.
signal() {
  kill -s "$1" -- "-$2" 2>/dev/null || kill -s "$1" "$2" 2>/dev/null
}

# A killed daemon leaves behind container processes, containerd and its shims. The last two are
# identified by the temporary folder in their arguments.
kill_leftovers() {
  grep -lsF "$folder/" /proc/[0-9]*/cmdline | grep -o '[0-9]*' |
    xargs --no-run-if-empty kill -KILL 2>/dev/null
  find /sys/fs/cgroup -path "*/$cgroup/*" -name cgroup.procs -exec cat {} + |
    sort -u | xargs --no-run-if-empty kill -KILL 2>/dev/null
}

unmount_leftovers() {
  local mounts
  mapfile -t mounts < <(cut -d ' ' -f 2 /proc/self/mounts | grep "^$folder/" | tac)
  ((${#mounts[@]} == 0)) || umount --lazy "${mounts[@]}"
}
