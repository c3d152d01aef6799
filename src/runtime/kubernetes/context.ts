import type { DriverContext } from '../containers/index.ts';
import type { OutageFinder } from './backing/outages.ts';
import type { Cluster, PodWatch } from './client/cluster.ts';

export interface KubernetesContext extends DriverContext {
  readonly cluster: Cluster;
}

export interface EngineContext extends KubernetesContext {
  readonly pods: PodWatch;
  readonly outages: OutageFinder;
}
