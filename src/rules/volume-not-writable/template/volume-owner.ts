import {
  findContainerUser,
  type InferredContainer,
  listServiceTasks,
  type ServiceTask,
} from '../../../analysis/lint/inferred-containers.ts';
import type { LintContext, LintProblem, LintRule } from '../../../analysis/lint/rule.ts';
import {
  filterObjects,
  getMember,
  type JsonObject,
  listContainerDefinitions,
} from '../../../base/common/index.ts';
import { isVolumeUndeclared } from '../../../input/images/index.ts';

/** Finds bind mounts on Fargate that belong to root, in a container with another user. */
export const volumeOwnerRule: LintRule = {
  id: 'ecs/volume-owner',
  code: 'VOLUME-NOT-WRITABLE',
  severity: 'warning',
  resourceTypes: ['AWS::ECS::Service'],
  spansStacks: true,
  appliesOn: ['validate', 'plan'],
  source: 'https://github.com/aws/containers-roadmap/issues/938',
  check: (context) =>
    listServiceTasks(context)
      .filter(({ onFargate }) => onFargate)
      .flatMap((task) => task.containers.flatMap((one) => checkContainer(one, task, context))),
};

function checkContainer(
  container: InferredContainer,
  { definition: { properties } }: ServiceTask,
  context: LintContext,
): LintProblem | [] {
  const { spec, path, definition } = container;
  const user = findContainerUser(container, context);
  if (user === undefined) return [];
  const bindMounts = filterObjects(properties['Volumes']).filter(isBindMount);
  // Another container may fill the volume or change its owner.
  const others = listContainerDefinitions({ properties }).filter(
    ({ Name }) => Name !== definition['Name'],
  );
  if (others.some(({ VolumesFrom }) => filterObjects(VolumesFrom).length > 0)) return [];
  const shared = others.flatMap(({ MountPoints }) => filterObjects(MountPoints));
  const mounts = filterObjects(definition['MountPoints']);
  const affected = mounts.filter(
    ({ SourceVolume, ContainerPath, ReadOnly = false }) =>
      String(ReadOnly) === 'false' &&
      bindMounts.some(({ Name }) => Name === SourceVolume) &&
      !shared.some((other) => other['SourceVolume'] === SourceVolume) &&
      typeof ContainerPath === 'string' &&
      !SSM_AGENT_PATH.test(ContainerPath) &&
      isVolumeUndeclared(spec, ContainerPath),
  );
  const [first] = affected;
  if (first === undefined) return [];
  const paths = affected.map(({ ContainerPath }) => ContainerPath);
  const undeclared = `No VOLUME instruction in ${spec.profile?.origin} declares ${paths.join(' or ')}`;
  return {
    path: [...path, 'MountPoints', mounts.indexOf(first)],
    key: paths.map(String),
    symptom: { names: paths.map(String) },
    title: `Container ${spec.name} runs as user ${user.name}, which cannot write to the volume at ${paths.join(' and ')}`,
    evidence: [user.evidence, undeclared].map((text) => ({
      source: 'inference',
      atMs: null,
      text,
    })),
    hint: `On Fargate, a bind mount belongs to root unless the image declares its path as a volume, so writes fail with EACCES. In the Dockerfile, create the directory, give it to the user with chown, and then add VOLUME ${JSON.stringify(paths)}.`,
  };
}

/** The agent of ECS Exec writes to these as root. */
const SSM_AGENT_PATH = /^\/managed-agents|^\/var\/(lib|log)\/amazon/;

function isBindMount({ Name, Host, ConfiguredAtLaunch = false, ...others }: JsonObject): boolean {
  return (
    Object.keys(others).length === 0 &&
    String(ConfiguredAtLaunch) === 'false' &&
    getMember(Host, 'SourcePath') === undefined
  );
}
