#!/usr/bin/env bash
# Lints and type-checks the Python programs of the package. They import packages that only their containers have.
set -euo pipefail
cd "$(dirname "$0")/.."

# These are older than the check.
EXEMPT='shop/app/(api|database|migrate|server|web|worker)|cognito-(pools|server)|emulator-(browser|cognito|corrections|observer|persistence|replay|snapshot|stores)'
mapfile -t files < <(find data templates -name '*.py' | grep -Ev "/($EXEMPT)\.py$")
ruff check --no-cache --line-length 160 --select E,F,B,ANN --ignore ANN401 "${files[@]}"
mypy --strict --ignore-missing-imports --cache-dir /dev/null "${files[@]}"
