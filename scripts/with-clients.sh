#!/usr/bin/env bash
# Runs a command with aws, cdk, moto_server and cfn-lint on the PATH. Requires micromamba.
#
#   scripts/with-clients.sh npm run test:clients
set -euo pipefail

conda_packages=(awscli=2.36.47)
python_packages=('moto[server]==5.2.7' cfn-lint==1.64.0)
npm_packages=(aws-cdk@2.1152.0)

with_conda=("$(dirname "$0")/with-conda.sh" "${conda_packages[@]}" --)
cache=${XDG_CACHE_HOME:-$HOME/.cache}/overcast-cfn
versions="${conda_packages[*]} ${python_packages[*]} ${npm_packages[*]}"
prefix=$cache/clients-$(sha256sum <<<"$versions" | cut -c 1-12)
mkdir -p "$cache"
(
  flock 8
  [[ ! -e $prefix/.complete ]] || exit 0
  rm -rf "$prefix"
  # The AWS CLI brings a Python interpreter.
  "${with_conda[@]}" python3 -m venv "$prefix/python"
  "$prefix/python/bin/pip" install --quiet --disable-pip-version-check --no-compile \
    "${python_packages[@]}" >&2
  npm install --prefix "$prefix/npm" --ignore-scripts --no-audit --no-fund "${npm_packages[@]}" >&2
  mkdir "$prefix/bin"
  ln -s "$prefix"/python/bin/{moto_server,cfn-lint} "$prefix/npm/node_modules/.bin/cdk" "$prefix/bin"
  touch "$prefix/.complete"
) 8>"$prefix.lock"
PATH="$prefix/bin:$PATH" exec "${with_conda[@]}" "$@"
