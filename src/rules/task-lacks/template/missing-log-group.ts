import { hasActorBefore } from '../../../analysis/lint/actors.ts';
import type { LintResource } from '../../../analysis/lint/check-resources.ts';
import { toPropertyPath } from '../../../analysis/lint/problems.ts';
import { findServiceTaskDefinition, getReferencedId } from '../../../analysis/lint/references.ts';
import type { LintProblem, LintRule } from '../../../analysis/lint/rule.ts';
import {
  getAtPath,
  type JsonObject,
  type JsonValue,
  listContainerDefinitions,
  parseGoBool,
  splitIntoParts,
} from '../../../base/common/index.ts';
import { toSourcePath } from '../../../input/language/index.ts';

/**
 * Templates normally create a log group or take its name as a parameter. A hard-coded name that
 * nothing creates is probably an oversight. A log group that is already in use evidently exists.
 */
export const missingLogGroupRule: LintRule = {
  id: 'logs/missing-log-group',
  code: 'TASK-LACKS',
  severity: 'warning',
  resourceTypes: ['AWS::ECS::Service'],
  spansStacks: true,
  appliesOn: ['validate', 'plan'],
  source: 'ECS rule 6.134',
  check(context) {
    const { targets, resources, template, isNew, isLogGroupKnown, otherStacks = [] } = context;
    const definitions = new Set(
      targets.flatMap((service) => findServiceTaskDefinition(service, resources) ?? []),
    );
    let creatorsJson: string | undefined;
    const uses = [...definitions].flatMap(({ logicalId, properties, remote }) =>
      listContainerDefinitions({ properties }).flatMap((container, index): LogGroupUse | [] => {
        const option = ['LogConfiguration', 'Options', 'awslogs-group'];
        const group = getAtPath(container, option);
        const path = toPropertyPath(logicalId, 'ContainerDefinitions', index, ...option);
        const home = remote ?? { template, model: context.model, logicalId };
        const written =
          home.template &&
          getAtPath(
            home.template.body,
            toSourcePath(home.template, home.model.conditions ?? {}, path.with(1, home.logicalId)),
          );
        if (typeof group !== 'string' || !isHardCoded(written)) return [];
        creatorsJson ??= JSON.stringify(
          [...resources, ...otherStacks.flatMap((stack) => stack.resources)].flatMap(
            listPossibleCreators,
          ),
        );
        if (isLogGroupKnown?.(group) || creatorsJson.includes(JSON.stringify(group))) return [];
        const subject = { kind: 'log-group', names: [group] } as const;
        const services = targets.filter(
          (service) => findServiceTaskDefinition(service, resources)?.logicalId === logicalId,
        );
        const isShared = services.every(usesSharedCluster);
        // `check` compares a log group with the one that it replaces, in OUTSIDE-DEPENDENCY.
        const isAdded = context.earlierLogs?.every(
          (earlier) => earlier.group !== group && earlier.container !== container['Name'],
        );
        if (!services.some(isNew) && (isShared || !isAdded)) return [];
        if (services.every((service) => hasActorBefore(context, service, subject))) return [];
        return {
          group,
          logicalId,
          container: String(container['Name']),
          path,
          isShared,
        };
      }),
    );
    const groups = new Set(uses.map(({ group }) => group));
    return [...groups].flatMap((name) => toProblem(uses.filter(({ group }) => group === name)));
  },
};

interface LogGroupUse {
  readonly group: string;
  readonly logicalId: string;
  readonly container: string;
  readonly path: LintProblem['path'];
  /** Whether only services in a shared cluster run the container. */
  readonly isShared: boolean;
}

/** Reports a log group once, at its most serious use, and lists the other uses. */
function toProblem(uses: readonly LogGroupUse[]): LintProblem | [] {
  const first = uses.find(({ isShared }) => !isShared) ?? uses[0];
  if (first === undefined) return [];
  const others = uses
    .filter((use) => use !== first)
    .map(({ logicalId, container }) => `${logicalId} (container ${container})`);
  const text = `Also applies to ${others.join(', ')}`;
  return {
    severity: first.isShared ? 'note' : 'warning',
    path: first.path,
    symptom: { missing: 'log group' },
    title: `Container ${first.container} uses log group ${first.group}, which this template does not create`,
    hint: 'On AWS, no task can start unless the log group already exists. Add an AWS::Logs::LogGroup and refer to it in awslogs-group.',
    ...(others.length > 0 && { evidence: [{ source: 'template', atMs: null, text }] }),
  };
}

/** An unknown stack that owns the cluster commonly owns its log groups too. */
function usesSharedCluster({ properties: { Cluster } }: LintResource): boolean {
  return Cluster !== undefined && getReferencedId(Cluster) === undefined;
}

/** Any resource that names a log group may create it, but a container needs `awslogs-create-group`. */
function listPossibleCreators({ type, properties }: LintResource): readonly JsonObject[] {
  if (type !== 'AWS::ECS::TaskDefinition') return [properties];
  return listContainerDefinitions({ properties }).filter(createsLogGroup);
}

function createsLogGroup(container: JsonObject): boolean {
  const path = ['LogConfiguration', 'Options', 'awslogs-create-group'];
  return parseGoBool(getAtPath(container, path));
}

/** Whether a value consists only of literals and pseudo parameters. */
function isHardCoded(value: JsonValue | undefined): boolean {
  return (
    value !== undefined &&
    splitIntoParts(value).every(
      (part) => typeof part === 'string' || String(part['Ref']).startsWith('AWS::'),
    )
  );
}
