// A stack cannot be renamed. A new name creates a second one, whose databases start empty.

import { jsonEquals } from '../../../base/common/index.ts';
import {
  findStoreKind,
  holdsData,
  isRestored,
} from '../../../deploy/checks/update-cost/stateful-types.ts';
import { expandTarget } from '../../../deploy/targets/expand-target.ts';
import type { StackTarget } from '../../../deploy/targets/targets.ts';
import { splitWords } from '../../../input/discovery/index.ts';
import { viewStack, walkStack } from '../../../input/language/index.ts';
import { toFindingResult } from '../../../output/result/index.ts';
import type { FindingSource } from './source.ts';

/** Reports the data that stays behind in a stack which the change deploys under another name. */
export const reportRenamedStacks: FindingSource = ({ all }) =>
  all.flatMap(({ project, groups, getBaseStacks, facts, parts }) => {
    // With an account, a name that matches no stack has its own finding.
    if (facts !== undefined) return [];
    // A stack that did not deploy has no data.
    const undeployed = parts
      .flatMap(({ result }) => result.diagnosis)
      .flatMap(({ code, stackName }) => (code === 'BASE-FAILED' ? stackName : []));
    const findings = groups.flatMap((group) => {
      const base = getBaseStacks?.(group) ?? [];
      const omit = (stacks: readonly StackTarget[], others: readonly StackTarget[]) =>
        stacks.filter((one) => others.every(({ stackName }) => stackName !== one.stackName));
      return omit(group.stacks, base).flatMap((next) =>
        omit(base, group.stacks)
          .filter((old) =>
            group.app
              ? jsonEquals({ ...old.place }, { ...next.place })
              : old.renamedTo === next.stackName,
          )
          .filter((old) => [old, next].every(({ stackName }) => !undeployed.includes(stackName)))
          .flatMap((old) => describeStores(old, next)),
      );
    });
    return findings.length > 0
      ? { findings, settings: project, belongsToChange: true as const }
      : [];
  });

function listStores(stack: StackTarget) {
  return walkStack(viewStack(expandTarget(stack))).flatMap((view) =>
    view
      .listResources()
      .filter((one) => findStoreKind(one.type) !== undefined && holdsData(one))
      .map((resource) => ({
        view,
        resource,
        id: [...view.path, resource.logicalId, resource.type].join('/'),
      })),
  );
}

function describeStores(old: StackTarget, next: StackTarget) {
  const earlier = listStores(old).map(({ id }) => id);
  return listStores(next)
    .filter(({ id }) => earlier.includes(id))
    .map(({ view, resource }) => {
      const { logicalId, type } = resource;
      const path = ['Resources', logicalId];
      const isForLogs = splitWords(logicalId).some((word) => /^log(s|ging)?$/.test(word));
      const excuse = isRestored(resource)
        ? 'the old data is kept, and the new resource is restored'
        : isForLogs && 'its name says that it holds logs';
      return toFindingResult({
        code: 'DATA-LOSS',
        severity: 'warning',
        stackName: next.stackName,
        logicalId,
        title: `Stack ${next.stackName} takes the place of ${old.stackName}, and its ${logicalId} (${type}) starts empty`,
        where: { ...view.written.locate(path), path },
        evidence: [],
        hint: `A stack cannot be renamed, so ${old.stackName} stays deployed with the data. Keep the name ${old.stackName}, or migrate the data.`,
        harm: 'data-loss',
        ...(excuse && { excuse }),
      });
    });
}
