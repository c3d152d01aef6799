import type { DriverContext } from '../containers/index.ts';
import type { LocalProblem } from '../contract/index.ts';
import type { Cluster, PodWatch } from './client/cluster.ts';

export interface KubernetesContext extends DriverContext {
  readonly cluster: Cluster;
}

export interface EngineContext extends KubernetesContext {
  readonly pods: PodWatch;
  /** Returns a problem of the backing services that can explain a failure. */
  findOutage(): Promise<LocalProblem | undefined>;
}
