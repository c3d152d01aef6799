#!/bin/bash
# Usage: until-shown.sh <text> <command>...
# Runs the command to its end. Prints the milliseconds until its output or the URL in it had the text.
text=$1 log=$(mktemp) start=$(date +%s%3N)
trap 'wait; rm "$log"' EXIT
"${@:2}" >"$log" 2>&1 &
is_shown() {
  local url
  url=$(grep -om 1 'http://127.0.0.1:[0-9]*' "$log")
  { cat "$log"; [[ -z $url ]] || curl --silent "$url"; } | grep -q "$text"
}
until is_shown; do
  [[ -n $(jobs -r) ]] || is_shown || { cat "$log" >&2; exit 1; }
  sleep 0.1
done
echo $(($(date +%s%3N) - start))
