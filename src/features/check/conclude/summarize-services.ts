import { assertNever } from '../../../base/common/index.ts';
import type { ServiceStartResult, StackResult } from '../../../output/result/index.ts';
import type { CheckedDeployment } from '../simulate/check-deployment.ts';
import { hasStarted, isProven, type TriedService } from '../simulate/checked-service.ts';

/** Returns undefined unless the check starts services after a simulated update. */
export function summarizeServices(
  all: readonly CheckedDeployment[],
  getJudged: (stack: StackResult) => StackResult,
): readonly ServiceStartResult[] | undefined {
  const parts = all.flatMap((one) => one.parts);
  if (!parts.some(({ services }) => services)) return undefined;
  return parts.flatMap(({ result, services = [] }) =>
    services.flatMap(({ service, tried, needed }) => {
      const stack = result.stacks.find(({ stackName }) => stackName === service.stackName);
      if (stack === undefined) return [];
      const { stackName, environment } = getJudged(stack);
      const start = tried?.start ?? needed;
      const uncheckedReason = tried && explainUnchecked(tried);
      return {
        stackName,
        logicalId: [...service.nestedPath, service.logicalId].join('/'),
        ...(environment !== undefined && { environment }),
        affected: tried !== undefined,
        started: start !== undefined && hasStarted(start),
        ...(start && { outcome: start.outcome }),
        ...(tried?.base && { baseOutcome: tried.base.outcome }),
        ...(uncheckedReason !== undefined && { uncheckedReason }),
      };
    }),
  );
}

function explainUnchecked(tried: TriedService): string | undefined {
  const { judgment, start, affected } = tried;
  switch (judgment.kind) {
    case 'healthy':
      return affected.hiddenEdits.length > 0
        ? `the configuration replaces what the change edits: ${affected.hiddenEdits.join(', ')}`
        : undefined;
    case 'new':
      return undefined;
    case 'old':
      return 'the base fails here in the same way';
    case 'different':
      return 'the base fails here too, in another way';
    case 'further':
      return 'it gets further than the base, but fails here too';
    case 'outage':
      return 'its build cannot download from a registry';
    case 'stand-in':
      return 'it needs something new that is not available here';
    case 'no-control':
      return isProven(tried) ? undefined : 'it fails here, and no base ran for comparison';
    case 'not-started':
      return start.obstacle?.reason ?? 'no task was started';
    default:
      return assertNever(judgment);
  }
}
