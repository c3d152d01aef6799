#!/bin/sh
curl --fail --silent --show-error --noproxy '*' --data old "${OVERCAST_CFN_URL%/}/notes"
