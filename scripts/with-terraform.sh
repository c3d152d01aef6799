#!/usr/bin/env bash
# Runs a command with tofu, the AWS provider, aws and moto_server on the PATH. Requires micromamba.
#
#   scripts/with-terraform.sh npm run test:terraform
set -euo pipefail

scripts=$(dirname "$0")
# The provider's version is the one that src/features/migrate/terraform/provider.ts pins.
exec "$scripts/with-conda.sh" opentofu=1.11.5 terraform-provider-aws=6.46.0 -- \
  "$scripts/with-clients.sh" "$@"
