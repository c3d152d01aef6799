import { type ContainerDefinition, reportAssumption } from '../../aws/task-runtime/index.ts';
import type { SimulatedRuntimeContext } from './context.ts';
import { lookUpBehavior } from './images.ts';
import type { SimulatedTask } from './state.ts';

const STORED_KINDS = ['database', 'cache', 'load-balancer'];

/** Describes the first failing connection that the scenario says a container needs to start. */
export function findConnectionError(
  context: SimulatedRuntimeContext,
  task: SimulatedTask,
  container: ContainerDefinition,
): string | undefined {
  const { needs = [] } = lookUpBehavior(context, task, container).behavior;
  if (needs.length === 0) return undefined;
  const own = (context.listConnections?.(task.id) ?? []).filter(
    (connection) => connection.container === container.name,
  );
  // A real container needed the address, and its secret or parameter does not exist yet.
  const isKnown = (need: string) =>
    own.some(({ variable, endpoint }) => need === variable || need === endpoint.kind);
  const missing = needs.find((need) => STORED_KINDS.includes(need) && !isKnown(need));
  if (context.isObserved && missing !== undefined)
    return `(simulated) cannot look up the address of a ${missing}`;
  const [blocked] = needs.flatMap((need) => {
    const all = own.filter(({ variable, endpoint }) => need === variable || need === endpoint.kind);
    // A scenario means the configured address, if there is one. A real container showed its need.
    const configured = all.filter(({ storedIn }) => storedIn === undefined);
    const matches = configured.length > 0 && !context.isObserved ? configured : all;
    if (matches.length === 0) {
      const text = `Container ${container.name} can connect to ${need} (it matches no endpoint of the deployment)`;
      reportAssumption(context.state, text);
    }
    return matches.flatMap((match) => match.blocked ?? []);
  });
  return blocked && `(simulated) cannot connect to ${blocked.host}:${blocked.port}`;
}
