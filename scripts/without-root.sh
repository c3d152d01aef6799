#!/usr/bin/env bash
# Runs a command in a copy of this clone, under the conditions of a developer's machine: the user is
# not root, paths contain spaces, and TMPDIR is a symbolic link, as on macOS. Requires Linux.
# Of the files that the command writes, only the test reports in dist/ are kept.
#
#   scripts/without-root.sh npm test
set -euo pipefail
if (($# == 0)); then
  echo 'Usage: scripts/without-root.sh <command…>' >&2
  exit 2
fi
cd "$(dirname "$0")/.."

REPORTS=(dist/test-times dist/test-titles)
MEMORY_FREE_BYTES_MIN=$((2 ** 30))

# Prefers memory, under the same conditions as scripts/test.mjs.
choose_file_system() {
  local bytes options
  read -r bytes options < <(findmnt --noheadings --bytes --output AVAIL,OPTIONS /dev/shm | tail -n 1)
  if [[ $options == rw* && $options != *noexec* ]] && ((bytes >= MEMORY_FREE_BYTES_MIN)); then
    echo /dev/shm
  else
    echo /tmp
  fi
}

work=$(mktemp -d /tmp/overcast-user.XXXXXX)
temporary=$(mktemp -d "$(choose_file_system)/temp files.XXXXXX")
trap 'rm -rf "$work" "$temporary"' EXIT
trap 'exit 129' HUP
trap 'exit 130' INT
trap 'exit 143' TERM

# The originals can be in directories that only root can read.
clone="$work/my clone"
mkdir "$work"/{bin,home}
cp --archive . "$clone"
rm -rf "${REPORTS[@]/#/$clone/}"
cp "$(node --print process.execPath)" "$work/bin/node"
npm_cli=$(npm exec --offline --call 'printenv npm_execpath')
cp --recursive --dereference "${npm_cli%/bin/*}" "$work/npm"
for program in npm npx; do ln --symbolic "../npm/bin/$program-cli.js" "$work/bin/$program"; done
ln --symbolic "$temporary" "$work/temp link"

switch_user=()
if ((EUID == 0)); then
  chown --recursive --no-dereference nobody: "$work" "$temporary"
  switch_user=(setpriv --reuid nobody --regid "$(id --group nobody)" --clear-groups)
fi

# The caller's other variables can name files that the user cannot read.
variables=("PATH=$work/bin:/usr/local/bin:/usr/bin:/bin" "HOME=$work/home" "TMPDIR=$work/temp link"
  LANG=C.UTF-8 npm_config_update_notifier=false)
for name in CI SEED SEEDS TERM; do [[ ! -v $name ]] || variables+=("$name=${!name}"); done

code=0
"${switch_user[@]}" env --ignore-environment --chdir "$clone" "${variables[@]}" "$@" || code=$?
for report in "${REPORTS[@]}"; do
  [[ ! -e $clone/$report ]] || { mkdir -p dist && cp --recursive "$clone/$report" dist; }
done
exit "$code"
