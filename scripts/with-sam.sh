#!/usr/bin/env bash
# Runs a command with aws-sam-translator on the PATH's python3: scripts/with-sam.sh npm run test:sam
# SAM_VENV names a virtual environment to keep between runs.
PYTHON_VENV=${SAM_VENV:-} exec "$(dirname "$0")/with-python.sh" aws-sam-translator==1.115.0 "$@"
