import type { DriverContext } from '../containers/index.ts';
import type { Cluster } from './client/cluster.ts';

export interface KubernetesContext extends DriverContext {
  readonly cluster: Cluster;
}
