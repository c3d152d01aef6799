import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { listFailures } from '../../src/analysis/evidence/failure-details.ts';
import { SERVICE_EVENT_FAILURES } from '../../src/base/events/index.ts';
import { ROOT } from './root.ts';

const ROLE = 'arn:aws:sts::111122223333:assumed-role/press-Infra-A1/ECSManagedInstances';
const DENIAL = `User: ${ROLE} is not authorized to perform: iam:PassRole on resource: arn:aws:iam::111122223333:role/press-Host`;

/** Messages of several sentences, in which a later one has the cause. */
export const COMPOUND_MESSAGES = [
  `ResourceInitializationError: Unable to launch instance(s) for capacity provider press-hosts. UnauthorizedOperation: You are not authorized to perform this operation. ${DENIAL} because no identity-based policy allows the iam:PassRole action.`,
  `Resource handler returned message: "You are not authorized to perform this operation. ${DENIAL} with an explicit deny in a service control policy. Encoded authorization failure message: 0a1b (Service: Ec2, Status Code: 403, Request ID: 0a1b)" (RequestToken: 0a1b, HandlerErrorCode: AccessDenied)`,
  `(service ink) failed to launch a task with (error ECS was unable to assume the role 'arn:aws:iam::111122223333:role/press-Task' that was provided for this task. Please verify that the role being passed has the proper trust relationship and permissions and that your IAM user has permissions to pass this role.).`,
];

function fillIn(template: string): string {
  return template.replace(/\{(\w+)\}/g, (_, name: string) =>
    /port|count|code|limit|max|min/i.test(name) ? '80' : `ink-${name.toLowerCase()}`,
  );
}

export function listGuideErrors(): string[] {
  return readFileSync(join(ROOT, 'test/unit/features/explain/guide-errors.txt'), 'utf8')
    .trim()
    .split(/\r?\n/);
}

/** Returns an example of each failure that the product can produce or recognize. */
export function listKnownMessages(): string[] {
  return [
    ...new Set([
      ...COMPOUND_MESSAGES,
      ...listGuideErrors(),
      ...listFailures().map(({ template }) => fillIn(template)),
      ...SERVICE_EVENT_FAILURES.map(({ template }) => `(service ink) ${fillIn(template)}`),
    ]),
  ].filter((message) => !message.includes('\n'));
}
