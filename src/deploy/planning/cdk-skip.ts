// `cdk deploy` skips a stack whose template is unchanged, even if a value that it reads has changed.
// Source: `canSkipDeploy` and `ParameterValues.hasChanges` in @aws-cdk/toolkit-lib 1.43.

import { getMember, jsonEquals, parseObject, toObject } from '../../base/common/index.ts';
import type { Stack, StackResource } from '../../cloudformation/engine/index.ts';
import { listStackTree } from '../../cloudformation/engine/index.ts';
import type { StackModel } from '../../input/language/index.ts';
import { isRealTime } from '../../runtime/backends/backends.ts';
import type { World } from '../../runtime/world/index.ts';
import type { StackTarget } from '../targets/targets.ts';

/** Unlike an import, such a value can change while a stack uses it. */
const WEAK_REFERENCE = /Fn::GetStackOutput|\{\{resolve:/;

/** Only the simulated update of a base follows the CLI. An application that runs here follows every edit. */
export function isSkippedByCdk(
  world: World,
  existing: Stack,
  { fromAssembly, template, tags }: StackTarget,
  model: StackModel,
): boolean {
  // CloudFormation, and not the CLI, updates a nested stack.
  if (!fromAssembly || existing.rootId || !world.base || isRealTime(world)) return false;
  if (!WEAK_REFERENCE.test(template.text)) return false;
  const [before, after] = [existing.model, model].map(({ body }) =>
    parseObject(body?.original ?? ''),
  );
  const declarations = Object.entries(toObject(template.body['Parameters']));
  return (
    before !== undefined &&
    jsonEquals(before, after ?? null) &&
    jsonEquals({ ...existing.tags }, { ...tags }) &&
    !existing.status.endsWith('FAILED') &&
    declarations.every(([name, declaration]) =>
      String(getMember(declaration, 'Type')).startsWith('AWS::SSM::Parameter::')
        ? String(getMember(declaration, 'Description')).includes('[cdk:skip]')
        : existing.model.parameters[name]?.value === model.parameters[name]?.value,
    )
  );
}

export interface FormerResource extends StackResource {
  readonly stackName: string;
  readonly constructPath: string | undefined;
}

/** Copies the resources that a skipped stack can still name after the update. */
export function listFormerResources(
  world: World,
  existing: Stack,
  { fromAssembly }: StackTarget,
): readonly FormerResource[] | undefined {
  if (!fromAssembly || existing.rootId || !world.base) return undefined;
  return listStackTree(world.engine, existing).flatMap(({ stackName, resources, model }) =>
    Object.values(resources).map((one) => ({
      ...one,
      stackName,
      constructPath: model.resources[one.logicalId]?.constructPath,
    })),
  );
}

export function describeSkippedStack(stackName: string): string {
  return `"cdk deploy" skips stack ${stackName} because its template is unchanged, so it keeps the old values of its references`;
}
