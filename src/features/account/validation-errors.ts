import { isValidationFailure } from '../../analysis/evidence/index.ts';
import type { JsonObject } from '../../base/common/index.ts';
import { type Reading, tryRead } from '../../base/sdk/index.ts';
import { flattenStacks, type RemoteStack } from './stack-tree.ts';

/** The stack events only count the errors of a failed pre-deployment validation. */
export async function readValidationErrors(
  { reader, gaps }: Reading,
  root: RemoteStack,
): Promise<readonly JsonObject[]> {
  const responses: JsonObject[] = [];
  for (const { id, name, events } of flattenStacks(root)) {
    const failed = events.findLast(isValidationFailure);
    if (failed === undefined) continue;
    const { OperationId } = failed;
    const request = { StackName: id, ...(OperationId && { OperationId }) };
    await tryRead(`the validation errors of ${name}`, gaps, async () => {
      for await (const page of reader.readPages('cloudformation', 'DescribeEvents', request)) {
        const errors = (page.OperationEvents ?? [])
          .filter(({ EventType }) => EventType === 'VALIDATION_ERROR')
          .map(({ ResourceProperties: _, ...event }) => event); // They can hold passwords.
        if (errors.length > 0) responses.push({ StackId: id, OperationEvents: errors });
      }
    });
  }
  return responses;
}
