import { createAppRunnerHandlers } from './apprunner.ts';
import { createCloudFormationHandlers } from './cloudformation/index.ts';
import { createEc2Handlers } from './ec2.ts';
import { createEcrHandlers } from './ecr.ts';
import { createEcsHandlers } from './ecs.ts';
import { createElbv2Handlers } from './elbv2.ts';
import type { LiveAccount } from './live-account.ts';
import { createLogsHandlers } from './logs/handlers.ts';
import type { ApiHandlers } from './protocol/index.ts';
import { withModelCheck } from './request-models.ts';
import { createS3Handlers } from './s3/index.ts';
import { createSsmHandlers } from './ssm.ts';
import { createStsHandlers } from './sts.ts';

/** Lists every served service. Creating the handlers does not use the account. */
export function createHandlers(account: LiveAccount): ApiHandlers {
  return {
    apprunner: withModelCheck('apprunner', createAppRunnerHandlers(account)),
    cloudformation: createCloudFormationHandlers(account),
    ec2: createEc2Handlers(account),
    ecr: createEcrHandlers(account),
    ecs: createEcsHandlers(account),
    elasticloadbalancing: withModelCheck('elbv2', createElbv2Handlers(account)),
    logs: createLogsHandlers(account),
    s3: createS3Handlers(account),
    ssm: createSsmHandlers(account),
    sts: createStsHandlers(account),
  };
}
