import { assertDefined } from '../../../base/common/index.ts';
import { isHandleBucket, signalHandle } from '../cloudformation/signals.ts';
import type { LiveAccount } from '../live-account.ts';
import type { ServiceHandlers } from '../protocol/index.ts';
import { createBucketHandlers } from './buckets.ts';
import { createListHandlers } from './listing.ts';
import { createMultipartHandlers } from './multipart.ts';
import { createObjectHandlers } from './objects.ts';

/** Stores templates and assets. Versioning, permissions and encryption are not simulated. */
export function createS3Handlers(live: LiveAccount): ServiceHandlers {
  const objects = createObjectHandlers(live);
  const putObject = assertDefined(objects['PutObject'], 'PutObject is served');
  return {
    ...createBucketHandlers(live),
    ...createListHandlers(live),
    ...createMultipartHandlers(live),
    ...objects,
    PutObject: (input, request) =>
      isHandleBucket(input) ? signalHandle(live, input) : putObject(input, request),
  };
}
