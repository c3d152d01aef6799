// Each environment is simulated in its own account, but several can add rules to one real listener.

import { isGuess, type LogicalId, toObject } from '../../../base/common/index.ts';
import type { Finding } from '../../../base/findings/index.ts';
import type { CheckRequest } from '../../../deploy/requests/index.ts';
import type { StackTarget } from '../../../deploy/targets/targets.ts';
import { createPartialEvaluator, toUnknownText } from '../../../input/language/index.ts';
import { toFindingResult } from '../../../output/result/index.ts';
import type { LoadedProject } from '../load/load-project.ts';
import type { CheckedDeployment } from '../simulate/check-deployment.ts';
import type { FindingSource } from './source.ts';

const LISTENER_PRIORITY =
  /^arn:[\w-]+:elasticloadbalancing:[\w-]+:(?!123456789012|0{12})\d{12}:listener\/[\w/-]+ \d+$/;

interface PriorityClaim {
  readonly stack: StackTarget;
  readonly logicalId: LogicalId;
  /** The listener's ARN and the priority. */
  readonly key: string;
  /** Two claims with the same conditions can be one rule that the environments share. */
  readonly conditions: string;
}

/** Warns if a change gives a listener rule the priority that a rule of another environment has. */
export const reportPriorityConflicts: FindingSource = async ({ all, loaded, base, request }) => {
  if (base === undefined || loaded.project.deployments.length < 2) return [];
  const changed = all
    .flatMap(({ parts }) => parts)
    .flatMap((subject) =>
      listClaims(subject.group ? [subject.group] : [])
        .filter(({ stack }) =>
          subject.result.stacks.some((one) => one.stackName === stack.stackName && one.changes),
        )
        .map((claim) => ({ ...claim, subject })),
    );
  if (changed.length === 0) return [];
  const conflicts = await findConflicts(loaded, request);
  if (conflicts.size === 0) return [];
  const old = await findConflicts(base, request);
  return changed.flatMap(({ key, stack, logicalId, subject }) => {
    const users = conflicts.get(key);
    if (users === undefined || old.has(key)) return [];
    const path = ['Resources', logicalId, 'Properties', 'Priority'];
    const finding: Finding = {
      code: 'MAY-BE-REJECTED',
      stackName: stack.stackName,
      logicalId,
      severity: 'warning',
      title: `Rules of ${users.join(' and ')} have the same priority on one listener`,
      where: { ...stack.template.locate(path), path },
      evidence: [],
      hint: 'A listener accepts each priority once, so the later deployment fails. Give each environment its own Priority.',
    };
    return { subject, findings: [toFindingResult(finding)], belongsToChange: true as const };
  });
};

/** Lists the environments that compete for each key. */
async function findConflicts(
  version: LoadedProject,
  request: CheckRequest,
): Promise<ReadonlyMap<string, readonly string[]>> {
  const { openEnvironments } = await import('../open/open-environments.ts');
  const named = (await openEnvironments(version, request)).slice(
    0,
    version.project.deployments.length,
  );
  const claims = named.flatMap((one) =>
    typeof one === 'string'
      ? []
      : listClaims(one.groups).map((claim) => ({ ...claim, label: one.label })),
  );
  return new Map(
    claims.flatMap(({ key, label, conditions }) => {
      const rival = claims.find(
        (one) => one.key === key && one.label !== label && one.conditions !== conditions,
      );
      return rival ? [[key, [rival.label, label]] as const] : [];
    }),
  );
}

/** Uses only stated values, because a deployment can replace a default. */
function listClaims(groups: CheckedDeployment['groups']): readonly PriorityClaim[] {
  return groups
    .flatMap(({ stacks }) => stacks)
    .flatMap((stack) => {
      const { template, parameters, origins = {} } = stack;
      const { evaluate } = createPartialEvaluator(template.body, {
        resolve(name) {
          const text = parameters[name];
          return typeof text !== 'string' || isGuess(origins[`parameter ${name}`])
            ? toUnknownText()
            : { text, sources: [] };
        },
      });
      return Object.entries(toObject(template.body['Resources'])).flatMap(([id, resource]) => {
        const { Type, Condition, Properties } = toObject(resource);
        if (Type !== 'AWS::ElasticLoadBalancingV2::ListenerRule' || Condition) return [];
        const { ListenerArn, Priority, Conditions } = toObject(Properties);
        const key = `${evaluate(ListenerArn).text} ${evaluate(Priority).text}`;
        if (!LISTENER_PRIORITY.test(key)) return [];
        const conditions = JSON.stringify(Conditions ?? [], (name, value) =>
          name === 'Values' ? [value].flat().map((one) => evaluate(one).text) : value,
        );
        return { stack, logicalId: id as LogicalId, key, conditions };
      });
    });
}
