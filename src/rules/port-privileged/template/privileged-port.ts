import {
  findContainerUser,
  type InferredContainer,
  listServiceTasks,
  type ServiceTask,
} from '../../../analysis/lint/inferred-containers.ts';
import type { LintContext, LintProblem, LintRule } from '../../../analysis/lint/rule.ts';
import {
  filterObjects,
  isObject,
  type JsonObject,
  listContainerDefinitions,
} from '../../../base/common/index.ts';
import { findLowPort } from '../../../input/images/index.ts';

const FIRST_PORT_SETTING = 'net.ipv4.ip_unprivileged_port_start';

/** Finds non-root containers that listen on a port below 1024 on Fargate. Docker allows that. */
export const privilegedPortRule: LintRule = {
  id: 'ecs/privileged-port',
  code: 'PORT-PRIVILEGED',
  severity: 'warning',
  resourceTypes: ['AWS::ECS::Service'],
  expandsExpress: true,
  spansStacks: true,
  appliesOn: ['validate', 'plan'],
  source: 'https://github.com/aws/containers-roadmap/issues/1721',
  check: (context) =>
    listServiceTasks(context)
      .filter(({ onFargate }) => onFargate)
      .flatMap((task) => task.containers.flatMap((one) => checkContainer(one, task, context))),
};

function checkContainer(
  container: InferredContainer,
  { definition, containers }: ServiceTask,
  context: LintContext,
): LintProblem | [] {
  const { spec, path } = container;
  const user = findContainerUser(container, context);
  const neighbors = containers.map((one) => one.spec).filter((other) => other !== spec);
  const low = user && findLowPort(spec, neighbors);
  if (user === undefined || low === undefined) return [];
  const { port } = low;
  // The containers of a task share the setting.
  const all = listContainerDefinitions(definition);
  if (all.some((one) => mayAllowPort(one, port))) return [];
  const index = spec.ports.indexOf(port);
  // An Express service has no system controls.
  const isExpress = context.model.resources[definition.logicalId]?.type !== definition.type;
  const alternative = `, or set ${FIRST_PORT_SETTING} to 0 in the container's SystemControls`;
  return {
    path: [...path, ...(index < 0 ? ['Image'] : ['PortMappings', index, 'ContainerPort'])],
    key: `${port}`,
    symptom: { port },
    title: `Container ${spec.name} runs as user ${user.name}, which cannot listen on port ${port} on Fargate`,
    evidence: [user, low].map(({ evidence }) => ({
      source: 'inference',
      atMs: null,
      text: evidence,
    })),
    hint: `On Fargate, only root can listen on a port below 1024, although Docker allows it. Make the application listen on a higher port, such as 8080, and change the container port to match${isExpress ? '' : alternative}.`,
  };
}

function mayAllowPort({ SystemControls }: JsonObject, port: number): boolean {
  return (
    isObject(SystemControls) ||
    filterObjects(SystemControls).some(
      ({ Namespace, Value }) => Namespace === FIRST_PORT_SETTING && !(Number(Value) > port),
    )
  );
}
