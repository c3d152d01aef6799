import { diagnosePreconditions, locateResource } from '../../../analysis/diagnosis/index.ts';
import { findUnfilledSecrets } from '../../../aws/ecs/index.ts';
import { listResourcesOfType } from '../../../aws/resources/index.ts';
import { findSecretArn } from '../../../aws/secretsmanager/index.ts';
import { type ServiceArn, toEnvironmentKey } from '../../../base/common/index.ts';
import type { Finding } from '../../../base/findings/index.ts';
import type { Stack, StackResource } from '../../../cloudformation/engine/index.ts';
import type { StackRule } from '../../../deploy/checks/rule.ts';
import { forEachDeployedStack } from '../../../deploy/checks/rule.ts';
import { createDiagnosisContext } from '../../../deploy/outcomes/diagnosis-context.ts';
import { toStackFinding } from '../../../deploy/outcomes/findings.ts';
import {
  canBeFilled,
  resolveAccountReference,
} from '../../../deploy/seeding/dynamic-references.ts';
import { replaceDynamicReferences } from '../../../input/language/index.ts';
import {
  canFillSecret,
  createEcsContext,
  describeSecret,
  findDeployedActor,
  getAccount,
  type World,
} from '../../../runtime/world/index.ts';
import { secretGap } from '../finding.ts';

const SECRET_STEP =
  'An earlier deployment creates the secret. Its value must be stored before this stack is deployed.';

const SECRET = 'AWS::SecretsManager::Secret';

/** Warns about resources that work only if somebody fills in a secret of an earlier deployment. */
export const unfilledSecretRule: StackRule = forEachDeployedStack(checkStack);

function checkStack(world: World, stack: Stack): readonly Finding[] {
  const context = createEcsContext(world, toEnvironmentKey(stack.place));
  const fillable = listResourcesOfType(context.account.other, SECRET)
    .map(([arn]) => arn)
    .filter((arn) => canFillSecret(world, arn, stack));
  if (fillable.length === 0) return [];
  return Object.values(stack.resources).flatMap((resource) => {
    const { logicalId, physicalId } = resource;
    const service = context.state.services[physicalId as ServiceArn];
    const unfilled = fillable
      .map((arn) => ({
        arn,
        failures: service
          ? findUnfilledSecrets(context, service, arn, fillable).filter(({ missingKey }) =>
              canFillSecret(world, arn, stack, missingKey),
            )
          : [],
      }))
      .filter(({ failures }) => failures.length > 0);
    if (unfilled.length === 0) return checkReferences(world, stack, resource);
    const recorded = createDiagnosisContext(stack, world, []);
    // The finding must be the same for an unchanged service, which has no snapshot.
    const diagnosis: typeof recorded = {
      ...recorded,
      findServiceSnapshot: () => undefined,
      findRemoteId: (type, id) =>
        Object.values(stack.resources).find((one) => one.physicalId === id)?.logicalId ??
        recorded.findRemoteId?.(type, id),
    };
    const found = unfilled.flatMap(({ arn, failures }) =>
      diagnosePreconditions(diagnosis, { logicalId, atMs: world.nowMs }, failures).map((one) => ({
        ...one,
        ...describeStep(world, stack, arn, secretGap.read(one)?.key),
      })),
    );
    return found.map(({ remedies, ...finding }) =>
      toStackFinding(stack, {
        ...finding,
        // An empty secret is a common reason for a count of 0.
        severity:
          service?.desiredCount === 0 && secretGap.read(finding)?.isEmpty ? 'note' : 'warning',
        // No task has failed.
        evidence: finding.evidence.filter(({ source }) => source !== 'task'),
        awaitsSecret: true,
        hint: `${SECRET_STEP} ${finding.hint}`,
      }),
    );
  });
}

function checkReferences(
  world: World,
  stack: Stack,
  { logicalId, properties }: StackResource,
): readonly Finding[] {
  const account = getAccount(world, toEnvironmentKey(stack.place));
  const findings: Finding[] = [];
  replaceDynamicReferences(properties, (reference, source, path) => {
    const result = resolveAccountReference(account, reference, (subject) =>
      findDeployedActor(world, stack.place, subject),
    );
    if (result.type !== 'refused' || !canBeFilled(world, stack, reference)) return source;
    findings.push(
      toStackFinding(stack, {
        code: 'TASK-LACKS',
        severity: 'warning',
        logicalId,
        title: result.detail?.summary ?? result.message,
        where: locateResource(stack.model.resources[logicalId]?.source, logicalId, path),
        evidence: [],
        symptom:
          'secretId' in reference
            ? { missing: 'secret', jsonKey: result.detail?.summary && reference.jsonKey }
            : { missing: 'parameter' },
        awaitsSecret: true,
        ...('secretId' in reference &&
          describeStep(world, stack, reference.secretId, reference.jsonKey)),
        hint: `${SECRET_STEP} ${result.detail?.hint ?? ''}`.trim(),
      }),
    );
    return source;
  });
  return findings;
}

/** A generated secret stays as it is, unless its template or the base shows that somebody fills it in. */
function describeStep(
  world: World,
  stack: Stack,
  id: string,
  key: string | undefined,
): Pick<Finding, 'harm' | 'excuse' | 'awaited'> {
  const arn = findSecretArn(getAccount(world, toEnvironmentKey(stack.place)).other, id) ?? id;
  const { name, isOpen } = describeSecret(world, stack, arn);
  const isFilled = world.base?.disproved.some((fault) => fault.includes(arn));
  const excuse = isFilled
    ? 'the base already depends on a value that somebody has stored in the secret'
    : isOpen && 'the template leaves the secret empty, or marks it as a placeholder';
  return {
    harm: 'manual-step',
    ...(excuse && { excuse }),
    awaited: { ...(name !== undefined && { name }), ...(key && { key }) },
  };
}
