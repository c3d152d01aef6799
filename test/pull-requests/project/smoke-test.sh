#!/bin/sh
# The note that seed.sh gave to the old version must outlast the update.
set -eu
request() { curl --fail --silent --show-error --noproxy '*' "$@" "${OVERCAST_CFN_URL%/}/notes"; }
request --data new
test "$(request)" = old,new
