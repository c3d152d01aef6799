// What AWS refuses a new account, whatever its templates and permissions. Each message is quoted in public reports.

import type { Message } from './message.ts';

const UPGRADE = 'Or upgrade the account to the paid plan, under Billing and Cost Management.';

export const ACCOUNT_REFUSALS: readonly Message[] = [
  {
    pattern: /backup retention period exceeds the maximum available to free tier/i,
    hint: `The account has the free plan, which limits backups. Set BackupRetentionPeriod to 1. ${UPGRADE}`,
  },
  {
    pattern: /instance size isn't available with free plan/i,
    hint: `The account has the free plan, which allows only the smallest databases. Use a micro class, such as db.t4g.micro. ${UPGRADE}`,
  },
  {
    pattern: /Aurora clusters with free plan/i,
    hint: `The account has the free plan, which does not allow this Aurora cluster. Use an AWS::RDS::DBInstance with another engine. ${UPGRADE}`,
  },
  {
    pattern: /instance type is not eligible for Free Tier/i,
    hint: `The account has the free plan. Use a type that "aws ec2 describe-instance-types --filters Name=free-tier-eligible,Values=true" lists. ${UPGRADE}`,
  },
  {
    pattern: /FreeTierRestrictionError|with free plan accounts|upgrade your account plan/i,
    hint: `The account has the free plan, which does not allow this. Remove what the message names. ${UPGRADE}`,
  },
  {
    pattern: /does not support creating load balancers/i,
    hint: 'AWS has not enabled load balancers for this account. No change to the template or to a policy helps. Ask AWS Support to lift the restriction.',
  },
  {
    pattern: /account must be verified before you can add new CloudFront/i,
    hint: 'AWS has not verified this account for CloudFront. No change to the template or to a policy helps. Ask AWS Support to verify it, and quote the message.',
  },
];
