// Somebody can overwrite an SSM parameter between two stacks, so its first value is a guess.

import {
  type Environment,
  isGuess,
  type Origin,
  toEnvironmentKey,
} from '../../base/common/index.ts';
import { type Finding, isErrorFinding } from '../../base/findings/index.ts';
import { listValueSources, type StackModel } from '../../input/language/index.ts';
import { listStackModels } from '../../runtime/loop/known-images.ts';
import { listAllStacks, type World } from '../../runtime/world/index.ts';
import { traceFinding } from '../origins/trace-finding.ts';

/** The stack that reads a parameter. */
export interface ParameterReader {
  readonly stackName: string;
  readonly isNested: boolean;
}

const toPlainName = (name: unknown): string => String(name).replace(/^\//, '');

/**
 * Returns the origin of a value that a stack has stored. It is known if it comes from a resource, if
 * an update or the reader's own stacks wrote it, or if the stack was requested from `serve`.
 */
export function findSsmOrigin(
  worlds: readonly World[],
  place: Environment,
  { name, value }: { readonly name: string; readonly value: string },
  reader: ParameterReader,
): Origin | undefined {
  const stacks = listAllStacks(worlds).filter(
    (one) => one.deletedAtMs === null && toEnvironmentKey(one.place) === toEnvironmentKey(place),
  );
  for (const { stackName: source, stackId, rootId = stackId, resources } of stacks) {
    const resource = Object.values(resources).find(
      ({ type, physicalId, status }) =>
        type === 'AWS::SSM::Parameter' &&
        status !== 'DELETE_COMPLETE' &&
        toPlainName(physicalId) === toPlainName(name),
    );
    if (resource === undefined) continue;
    const root = stacks.find((one) => one.stackId === rootId)?.stackName;
    const path = ['Resources', resource.logicalId, 'Properties', 'Value'];
    const isKnown =
      resource.status !== 'CREATE_COMPLETE' ||
      (reader.isNested ? reader.stackName.startsWith(`${root}-`) : reader.stackName === root) ||
      worlds.some(({ stackCalls }) => stackCalls?.[rootId] !== undefined) ||
      listValueSources(listStackModels(worlds), source, path).length > 0;
    return isKnown
      ? { kind: 'given', input: 'ssm', name, source }
      : { kind: 'assumed', input: 'ssm', name, source, value };
  }
  return undefined;
}

/** Whether the origin is the value with which an earlier stack created an SSM parameter. */
export function isFirstSsmValue(origin: Origin | undefined): boolean {
  return origin?.input === 'ssm' && isGuess(origin) && origin.source !== undefined;
}

/** Restates each error that such a value causes as a warning that somebody must replace the value. */
export function describeUnfilledParameters(
  findings: readonly Finding[],
  model?: StackModel,
): readonly Finding[] {
  return findings.filter(isErrorFinding).flatMap((error): Finding | [] => {
    const { stackName, logicalId, where, constructPath, title } = error;
    const restsOn = traceFinding(error, new Map(model && [[stackName, model]]))
      .flatMap(({ origin }) => origin ?? [])
      .filter(isFirstSsmValue);
    if (restsOn.length === 0) return [];
    const names = restsOn.map(({ name }) => name).join(' and ');
    return {
      code: 'TASK-LACKS',
      severity: 'warning',
      stackName,
      logicalId,
      key: restsOn.map(({ name }) => name),
      where,
      ...(constructPath !== undefined && { constructPath }),
      title: `${logicalId ?? stackName} cannot use the first value of SSM parameter ${names}`,
      evidence: [{ source: 'inference', atMs: null, text: title }],
      hint: 'An earlier stack creates the parameter. Store the real value before this stack is deployed, or correct the value in the earlier stack.',
      restsOn,
    };
  });
}
