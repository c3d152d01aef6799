#!/usr/bin/env bash
# Runs a command with aws-cdk-lib and boto3 on the PATH's python3, and with cdk, uv and pnpm: scripts/with-cdk.sh npm run test:cdk
# CDK_VENV names a virtual environment to keep between runs.
set -euo pipefail

tools=$(mktemp -d)
trap 'rm -rf "$tools"' EXIT
npm install --silent --no-audit --prefix "$tools" pnpm@12.31.0 aws-cdk@2.1152.0
PATH="$tools/node_modules/.bin:$PATH" PYTHON_VENV=${CDK_VENV:-} \
  "$(dirname "$0")/with-python.sh" "aws-cdk-lib==2.275.0 boto3==1.45.15 uv==0.14.1" "$@"
