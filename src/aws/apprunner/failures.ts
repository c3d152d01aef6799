/** App Runner's failures. Their wording has not been compared with the real service. */
import { defineFailure } from '../../base/common/index.ts';

export const apprunnerFailures = {
  nameTaken: defineFailure(
    'apprunner-name-conflict',
    'Service with the provided name already exists: {name}.',
    {
      path: ['ServiceName'],
      hint: 'Change or remove ServiceName. A change to Tags or EncryptionConfiguration replaces the service, and CloudFormation creates the replacement while the old service still has the name.',
    },
  ),
  distrusted: defineFailure('apprunner-role-trust', 'Error in assuming {use} role {role}'),
  inUse: defineFailure('apprunner-in-use', '{resource} cannot be deleted because {user} uses it.'),
  createFailed: defineFailure(
    'apprunner-create-failed',
    "Resource of type 'AWS::AppRunner::Service' with identifier '{service}' did not stabilize. Its status is {status}.",
  ),
  startFailed: defineFailure('apprunner-start-failed', 'Failed to start an instance: {reason}'),
  exited: defineFailure(
    'apprunner-exited',
    'Your application stopped or failed to start. Container exit code: {exitCode}',
  ),
  unhealthy: defineFailure(
    'apprunner-unhealthy',
    "Health check failed on protocol {protocol} [Port: '{port}']",
  ),
} as const;
