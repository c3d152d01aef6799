import { formatStopBeforeStart } from '../../../analysis/diagnosis/index.ts';
import {
  computeTaskBounds,
  type EcsState,
  getClusterInstances,
  type ServiceState,
} from '../../../aws/ecs/index.ts';
import { filterObjects } from '../../../base/common/index.ts';
import type { Finding } from '../../../base/findings/index.ts';
import {
  createCostWarning,
  listOwned,
  type StackTransition,
} from '../../../deploy/checks/update-cost/transition.ts';

type TaskDefinition = EcsState['taskDefinitions'][string];

/** Watches for a rollout that completes only because the unknown instances include a free one. */
export function watchSpareInstances(ecs: EcsState, listServices: () => readonly ServiceState[]) {
  const listPorts = ({ request }: ServiceState) =>
    listFixedPorts(ecs.taskDefinitions[String(request['taskDefinition'])]);
  const running = listServices()
    .filter((one) => one.desiredCount > 0 && getClusterInstances(ecs, one.cluster) === undefined)
    .map((service) => ({ service, id: service.deployments[0]?.id, ports: listPorts(service) }));
  return {
    listFindings(transitions: readonly StackTransition[]): readonly Finding[] {
      return running.flatMap(({ service, id, ports }) => {
        const { arn, deployments, desiredCount, configuration } = service;
        const port = listPorts(service).find((one) => ports.includes(one));
        const keepsAll =
          desiredCount > 0 &&
          computeTaskBounds(desiredCount, configuration).healthyMin >= desiredCount;
        const isRolling = service.launchType === 'EC2' && service.schedulingStrategy !== 'DAEMON';
        if (port === undefined || !keepsAll || !isRolling || deployments[0]?.id === id) return [];
        const resource = listOwned(transitions, 'after').find((one) => one.physicalId === arn);
        if (resource === undefined) return [];
        return createCostWarning(resource.owner, resource.logicalId, {
          code: 'PORT-TAKEN',
          key: String(port),
          symptom: { port },
          title: `The rollout of ${resource.logicalId} needs an instance on which host port ${port} is free`,
          hint: `The update hangs if the cluster has no spare instance. ${formatStopBeforeStart({ view: service })}${desiredCount === 1 ? ', which causes downtime in each deployment' : ''}. If the cluster has a spare instance, describe its instances under world.instances in a scenario.`,
          property: ['DeploymentConfiguration'],
        });
      });
    },
  };
}

/** Lists the host ports that each task of a definition binds. */
export function listFixedPorts(definition: TaskDefinition | undefined): readonly number[] {
  const mode = definition?.networkMode;
  if (mode !== 'host' && mode !== 'bridge') return [];
  return filterObjects(definition?.request['containerDefinitions'])
    .flatMap(({ portMappings }) => filterObjects(portMappings))
    .map(({ hostPort, containerPort }) => Number(mode === 'host' ? containerPort : hostPort))
    .filter((port) => port > 0);
}
