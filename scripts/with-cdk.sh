#!/usr/bin/env bash
# Runs a command with aws-cdk-lib on the PATH's python3: scripts/with-cdk.sh npm run test:cdk
# CDK_VENV names a virtual environment to keep between runs.
PYTHON_VENV=${CDK_VENV:-} exec "$(dirname "$0")/with-python.sh" aws-cdk-lib==2.275.0 "$@"
