# shellcheck shell=bash
# Restarts the Kubernetes components of with-kubernetes.sh, as a service manager does on a real node.

MAX_STARTS=3
EXCERPT_LINES=20

# Runs a command with the log file $1, and starts it again when it exits. Adds each exit to
# exits.txt in the directory of the log. Fails after MAX_STARTS exits.
keep_running() {
  local log=$1 start offset code
  shift
  touch "$log"
  for ((start = 1; start <= MAX_STARTS; start++)); do
    ((start == 1)) || sleep 1
    offset=$(wc --bytes <"$log")
    code=0
    "$@" &>>"$log" || code=$?
    {
      echo "$(basename "$log" .log) exited with code $code (start $start of $MAX_STARTS):"
      print_cause "$log" "$offset"
    } >>"$(dirname "$log")/exits.txt"
  done
  return 1
}

# Prints an excerpt of the log $1 after its first $2 bytes. A Go program prints the cause of a crash
# before the stacks of its goroutines, which can have thousands of lines.
print_cause() {
  local output
  output=$(tail --bytes "+$(($2 + 1))" "$1")
  grep --text --max-count 1 --after-context "$EXCERPT_LINES" \
    --extended-regexp '^(panic|fatal error|SIG[A-Z]+): ' <<<"$output" ||
    tail --lines "$EXCERPT_LINES" <<<"$output"
}
