/** The resources of a base whose creation failed. The handlers record them here. */
export interface AssumedResources {
  readonly isDeploying: boolean;
  /** Set if only the faults of a first creation are waived. */
  readonly isCreationOnly?: true;
  /** Set if the stack does not exist on AWS, so that each of its updates stands for a creation. */
  readonly isAbsentOnAws?: true;
  /** Set once any fault of the base has been waived. */
  hasFaults: boolean;
  /** By stack ID and logical ID. */
  readonly resources: { [key: string]: AssumedResource };
}

interface AssumedResource {
  /** Names the resource and its stack. */
  readonly label: string;
  /** Why the creation failed. */
  readonly message: string;
  /** Set if only the stack has the resource, so that nothing can run it or refer to it. */
  readonly isAbsent: boolean;
}
