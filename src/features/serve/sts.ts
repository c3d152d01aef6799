import { type Environment, getPartition, SECOND_MS } from '../../base/common/index.ts';
import type { LiveAccount } from './live-account.ts';
import { ApiError, type ServiceHandlers } from './protocol/index.ts';

const ROLE_ARN = /^arn:[\w-]+:iam::(\d{12}):role\/(?:.*\/)?([^/]+)$/;

/** The server verifies no signature, so every caller is the root user and may assume any role. */
export function createStsHandlers(live: LiveAccount): ServiceHandlers {
  return {
    GetCallerIdentity(_input, request) {
      const env = live.getEnvironment(request);
      return { Account: env.accountId, UserId: env.accountId, Arn: formatArn('iam', env, 'root') };
    },
    AssumeRole({ RoleArn: arn, RoleSessionName: session, DurationSeconds = 3600 }, request) {
      const env = live.getEnvironment(request);
      const [, accountId, role] = ROLE_ARN.exec(String(arn)) ?? [];
      if (role === undefined) throw new ApiError('ValidationError', `${arn} is invalid`);
      if (accountId !== env.accountId) {
        const message = `Cannot assume ${arn}: this server simulates account ${env.accountId}. Restart it with --account ${accountId}.`;
        throw new ApiError('AccessDenied', message, 403);
      }
      return {
        Credentials: {
          AccessKeyId: 'test',
          SecretAccessKey: 'test',
          SessionToken: 'test',
          Expiration: live.workspace.clock.now() / SECOND_MS + Number(DurationSeconds),
        },
        AssumedRoleUser: {
          AssumedRoleId: `${role}:${session}`,
          Arn: formatArn('sts', env, `assumed-role/${role}/${session}`),
        },
      };
    },
  };
}

function formatArn(service: string, { accountId, region }: Environment, resource: string): string {
  return `arn:${getPartition(region)}:${service}::${accountId}:${resource}`;
}
