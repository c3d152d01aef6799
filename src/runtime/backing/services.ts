import { BackingError } from '../containers/index.ts';
import { createMetadataService } from './aws/metadata.ts';
import { createAwsService } from './aws/service.ts';
import type { BackingContext } from './context.ts';
import { createDatabaseService } from './data/databases.ts';
import { createFileSystemService } from './data/file-systems.ts';
import { createTestServerService } from './data/test-servers.ts';
import { createDataVolumeService } from './data/volumes.ts';
import { createHealthCheckService } from './load-balancers/health-checks.ts';
import { addHostNetworkTunnels } from './load-balancers/host-network.ts';
import { createLoadBalancerService } from './load-balancers/service.ts';
import { createClusterNameService } from './names/cluster-names.ts';
import { createNameService } from './names/service.ts';
import type { WarmingService, WarmUp } from './rehearsal.ts';
import { createRequirementService } from './requirements.ts';
import { createSignInService } from './sign-in/service.ts';

/** The local replacements for what AWS provides to tasks. */
const FACTORIES: readonly ((
  context: BackingContext,
) => WarmingService | readonly WarmingService[])[] = [
  createNameService, // First, so that it can block the hosts of the others.
  createClusterNameService,
  createDatabaseService, // Before the emulator, because the authority of a proxy covers that too.
  createTestServerService,
  createFileSystemService,
  createDataVolumeService,
  (context) => {
    const aws = createAwsService(context);
    return [aws, createSignInService(context, aws)];
  },
  createMetadataService,
  createLoadBalancerService,
  (context) => addHostNetworkTunnels(context, createHealthCheckService(context)),
  createRequirementService,
];

export function createBackingServices(context: BackingContext): readonly WarmingService[] {
  return FACTORIES.flatMap((create) => create(context));
}

/** A server that is unavailable is reported by the first task that needs it. */
export async function warmUpServices(
  services: readonly WarmingService[],
  request: WarmUp,
): Promise<void> {
  const ends = await Promise.allSettled(services.map((one) => one.warmUp?.(request)));
  for (const end of ends)
    if (end.status === 'rejected' && !(end.reason instanceof BackingError)) throw end.reason;
}
