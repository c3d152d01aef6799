/** The engine that runs tasks as pods. Only `connectToCluster` loads the Kubernetes client. */
export { type Cluster, ClusterError } from './client/cluster.ts';
