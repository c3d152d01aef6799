#!/usr/bin/env bash
# Runs a command with chromium on the PATH. Installs it on Debian, as root.
#
#   scripts/with-chromium.sh npm run test:browser
set -euo pipefail
# shellcheck source=scripts/shell/daemons.sh
source "$(dirname "$0")/shell/daemons.sh"

command -v chromium >/dev/null || (install_packages chromium >&2)
exec "$@"
