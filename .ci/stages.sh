# shellcheck shell=bash
# Stages for .ci/run. Each takes a name and a command, which can be a function.
#
#   run         runs now and prints its output as it comes
#   download    joins the background queue
#   overlap     joins the background queue at the lowest priority; the command must be a program
#   beside      starts now in the background, outside the queue
#   wait_for    takes only the name of a background stage, waits for it, and prints its output
#   exit_if_failed
#   finish      waits for all background stages, prints a summary, and exits with code 1 if any stage failed
#
# The queue runs one stage at a time, so its stages can use apt-get. A failure does not stop later
# stages. Each stage has its own process group, which is stopped when the stage or the script ends.
#
# The summary has each stage's duration, the CPU time of its processes (without containers), and the
# time that the machine's cores were idle meanwhile. Only a period with idle time has room for more work.

STOP_SECONDS=90 # with-docker.sh needs time to remove its containers.

stage_dir=$(mktemp -d)
stage_names=()
stage_groups=() # Indexed like stage_names. An entry is removed when its stage has been reported.
queue_end='' # The process of the last stage in the queue.
summary=()
failures=0
is_starting=false
deferred_exit=''

trap stop_stages EXIT
trap 'exit_on_signal 129' HUP
trap 'exit_on_signal 130' INT
trap 'exit_on_signal 143' TERM

# A stage can be stopped only after its process group has been recorded.
exit_on_signal() {
  deferred_exit=$1
  $is_starting || exit "$1"
}

run() {
  local index=${#stage_names[@]}
  echo "=== $1"
  start_stage '' print "$@"
  await_stage "$index"
}

download() {
  local index=${#stage_names[@]}
  start_stage "$queue_end" log "$@"
  queue_end=${stage_groups[index]}
}

overlap() {
  download "$1" nice -n 19 "${@:2}"
}

beside() {
  start_stage '' log "$@"
}

wait_for() {
  local index
  for index in "${!stage_groups[@]}"; do
    [[ ${stage_names[index]} == "$1" ]] || continue
    echo "=== $1 (background)"
    [[ ${stage_groups[index]} != "$queue_end" ]] || queue_end=''
    await_stage "$index"
    return
  done
  echo "No background stage is named $1" >&2
  exit 2
}

exit_if_failed() {
  ((failures == 0)) || print_summary_and_exit
}

finish() {
  local index
  for index in "${!stage_groups[@]}"; do wait_for "${stage_names[index]}"; done
  print_summary_and_exit
}

# Starts a command after the process $1, if any, has exited. $2 is `print` or `log`.
start_stage() {
  local previous=$1 output=$2 index=${#stage_names[@]}
  stage_names+=("$3")
  shift 3
  is_starting=true
  set -m
  (
    set +em
    [[ $output == print ]] || exec &>"$stage_dir/$index.log"
    while [[ -n $previous ]] && kill -0 "$previous" 2>/dev/null; do sleep 0.2; done
    SECONDS=0
    idle=$(read_idle_seconds)
    TIMEFORMAT='%0U + %0S'
    { time run_strictly "$@" 2>&3 3>&-; } 3>&2 2>"$stage_dir/$index.cpu"
    code=$?
    cpu=$(tail -n 1 "$stage_dir/$index.cpu")
    echo "$code $SECONDS $((cpu)) $(($(read_idle_seconds) - idle))" >"$stage_dir/$index.status"
  ) </dev/null &
  stage_groups[index]=$!
  set +m
  is_starting=false
  [[ -z $deferred_exit ]] || exit "$deferred_exit"
}

run_strictly() (
  set -e
  "$@"
)

# Prints the time that all cores together have been idle since the machine started.
read_idle_seconds() {
  local idle
  read -r _ idle </proc/uptime
  echo "${idle%.*}"
}

await_stage() {
  local index=$1 code=killed seconds='?' cpu='?' idle='?' outcome=passed
  wait "${stage_groups[index]}" || true # The status file has the exit code.
  stop_stage "$index"
  [[ ! -s $stage_dir/$index.status ]] || read -r code seconds cpu idle <"$stage_dir/$index.status"
  if [[ $code != 0 ]]; then
    outcome="FAILED ($code)"
    failures=$((failures + 1))
    quote_failure "$index" >>"$stage_dir/failures"
  fi
  summary+=("$(printf '%-16s %5s s  CPU %4s s  idle %4s s  %s' \
    "${stage_names[index]}" "$seconds" "$cpu" "$idle" "$outcome")")
  echo "=== ${summary[-1]}"
}

# Prints the failed tests of a background stage, or else the end of its log.
quote_failure() {
  local log=$stage_dir/$1.log
  [[ -f $log ]] || return 0
  echo "=== Failure of ${stage_names[$1]}"
  grep --text --max-count 3 --after-context 20 '^ *not ok' "$log" || tail -n 40 "$log"
}

# Stops the processes that remain of a stage, and prints its log if it has one.
stop_stage() {
  local index=$1 group=${stage_groups[$1]} deadline=$((SECONDS + STOP_SECONDS))
  if kill -TERM -- "-$group" 2>/dev/null; then
    while kill -0 -- "-$group" 2>/dev/null && ((SECONDS < deadline)); do sleep 0.1; done
    kill -KILL -- "-$group" 2>/dev/null || true
  fi
  unset 'stage_groups[index]'
  [[ ! -f $stage_dir/$index.log ]] || cat "$stage_dir/$index.log"
}

# The last stage goes first, so that stopping one does not start the next in the queue.
stop_stages() {
  local index
  trap '' HUP INT TERM
  for ((index = ${#stage_names[@]} - 1; index >= 0; index--)); do
    [[ -v stage_groups[index] ]] || continue
    echo "=== ${stage_names[index]} (stopped)"
    stop_stage "$index"
  done
  rm -rf "$stage_dir"
}

# A CI service may keep only the end of the output, so the failures are repeated there.
print_summary_and_exit() {
  [[ ! -f $stage_dir/failures ]] || cat "$stage_dir/failures"
  printf '%s\n' '' "=== Summary after $SECONDS s" "${summary[@]}"
  exit $((failures > 0))
}
