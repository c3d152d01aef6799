// Decides which service a task definition file is deployed to.

import {
  asText,
  filterObjects,
  getMember,
  type JsonObject,
  toArray,
} from '../../base/common/index.ts';
import { isSidecarName, keepBest, type TaskDefinitionUse } from '../../input/discovery/index.ts';
import { UNKNOWN } from '../../input/images/index.ts';
import {
  type DeclaredResource,
  evaluateName,
  findName,
  listDeclaredResources,
  mayEqual,
  toAppStack,
} from './declared-resources.ts';
import type { LoadedProject } from './load-project.ts';
import type { StackGroup } from './stack-groups.ts';

/** An ECS service before its deployment. A name that is not known yet is `UNKNOWN`. */
export interface DeclaredService {
  /** `<stack>/<nested stack>/<logical ID>` */
  readonly id: string;
  readonly name: string;
  readonly cluster: string;
  readonly family: string;
  readonly containers: readonly string[];
  readonly controller: string;
  /** The logical ID of its task definition, if its template has that. */
  readonly definition: string | undefined;
}

const NAME_SCORE = 8;
const FAMILY_SCORE = 4;
const CONTAINER_SCORE = 2;

export function listDeclaredServices(
  groups: readonly StackGroup[],
  { project }: LoadedProject,
): readonly DeclaredService[] {
  const targets = new Map(
    groups.flatMap(({ stacks }) => stacks.map((one) => [one.stackName, one])),
  );
  const resources = listDeclaredResources(
    [...targets.values()].map((target) => {
      if (target.fromAssembly) return toAppStack(target);
      const found = project.candidates?.find(({ stack }) => stack.name === target.stackName);
      const { computed = [] } = found?.deployment ?? {};
      const unknown = computed.filter((name) => !Object.hasOwn(target.parameters, name));
      return {
        target,
        unknown: found?.isNameDerived ? [...unknown, 'AWS::StackName'] : unknown,
      };
    }),
  );
  return resources
    .filter(({ type }) => type === 'AWS::ECS::Service')
    .map((service) => describeService(service, resources))
    .filter(({ controller }) => controller !== 'EXTERNAL');
}

function describeService(
  service: DeclaredResource,
  resources: readonly DeclaredResource[],
): DeclaredService {
  const { id, properties, evaluate, selectBranch, template } = service;
  const reference = evaluate(properties['TaskDefinition']);
  const task = resources.find(
    (one) => one.type === 'AWS::ECS::TaskDefinition' && reference.sources.includes(one.id),
  );
  const toName = (text: string | undefined) => text || UNKNOWN;
  const listNames = (owner: DeclaredResource, list: string, key: string) =>
    toArray(owner.selectBranch(owner.properties[list])).map(
      (one) => owner.evaluate(getMember(owner.selectBranch(one), key)).text,
    );
  const controller = getMember(selectBranch(properties['DeploymentController']), 'Type');
  return {
    id,
    name: toName(findName(service)?.text),
    cluster: toName(evaluateName(service, properties['Cluster']).text),
    family: toName(task ? findName(task)?.text : reference.text.replace(/^.*\/|:\d+$/g, '')),
    containers: task
      ? listNames(task, 'ContainerDefinitions', 'Name')
      : listNames(service, 'LoadBalancers', 'ContainerName'),
    controller: controller === undefined ? 'ECS' : evaluate(controller).text,
    definition: task?.template === template ? task.logicalId : undefined,
  };
}

/** Returns the services that a configured name selects. */
export function selectServices(
  name: string,
  services: readonly DeclaredService[],
): readonly DeclaredService[] {
  return services.filter((one) => one.name === name || `/${one.id}`.endsWith(`/${name}`));
}

export interface ServiceMatch {
  /** If there are several, none is used. */
  readonly services: readonly DeclaredService[];
  readonly score: number;
  /** What the file and the service have in common. */
  readonly evidence: string;
}

export function matchServices(
  use: TaskDefinitionUse,
  request: JsonObject,
  services: readonly DeclaredService[],
): ServiceMatch {
  const family = asText(request['family']) ?? UNKNOWN;
  const containers = filterObjects(request['containerDefinitions']).map(({ name }) => `${name}`);
  const [name, cluster] = [use.service, use.cluster].map(
    (one) => one?.split('/').at(-1) || UNKNOWN,
  );
  const rate = (service: DeclaredService): number => {
    if (use.isCodeDeploy && service.controller !== 'CODE_DEPLOY') return 0;
    if (differs(name, service.name) || differs(cluster, service.cluster)) return 0;
    const isNamed = agrees(name, service.name) || hasGeneratedName(name, service);
    const isFamily = agrees(family, service.family);
    // A definition that is only registered can be for a scheduled or one-off task.
    if (use.service === undefined && !isFamily) return 0;
    const sharesContainer = service.containers.some(
      (one) => !isSidecarName(one) && containers.some((other) => agrees(one, other)),
    );
    const isAkin = use.isCodeDeploy || !differs(family, service.family);
    const score =
      Number(isNamed) * NAME_SCORE +
      Number(isFamily) * FAMILY_SCORE +
      Number(sharesContainer && isAkin) * CONTAINER_SCORE;
    return score + Number(use.isCodeDeploy || (score > 0 && agrees(cluster, service.cluster)));
  };
  const best = keepBest(services, rate).filter((one) => rate(one) > 0);
  const score = best[0] ? rate(best[0]) : 0;
  const [, evidence = 'deployment controller'] =
    (
      [
        [NAME_SCORE, 'service name'],
        [FAMILY_SCORE, 'family'],
        [CONTAINER_SCORE, 'container name'],
      ] as const
    ).find(([least]) => score >= least) ?? [];
  return { services: best, score, evidence };
}

function differs(a = UNKNOWN, b = UNKNOWN): boolean {
  return !mayEqual(a, b);
}

/** Two names agree if they can be equal, and each has a known part. */
function agrees(a = UNKNOWN, b = UNKNOWN): boolean {
  return [a, b].every((name) => /[a-z]/i.test(name)) && mayEqual(a, b);
}

/** CloudFormation names a service `<stack>-<logical ID>-<random>`. */
function hasGeneratedName(name = '', { id, name: own }: DeclaredService): boolean {
  const [, prefix] = /^(.*)-[A-Za-z0-9]{12,13}$/.exec(name) ?? [];
  return own === UNKNOWN && prefix?.endsWith(`-${id.split('/').at(-1)}`) === true;
}
