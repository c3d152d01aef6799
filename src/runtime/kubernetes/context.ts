import type { DriverContext } from '../containers/index.ts';
import type { OutageFinder } from './backing/outages.ts';
import type { Cluster, PodWatch } from './client/cluster.ts';

export interface KubernetesContext extends DriverContext {
  readonly cluster: Cluster;
}

export interface EngineContext extends KubernetesContext {
  readonly pods: PodWatch;
  /** Returns a problem of the backing services that can explain a failure. */
  readonly findOutage: OutageFinder['find'];
}
