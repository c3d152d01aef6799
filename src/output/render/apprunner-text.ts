import { extractName } from '../../base/common/index.ts';
import type { AppRunnerServiceView } from '../../base/events/index.ts';
import type { AppRunnerServiceResult } from '../result/index.ts';
import { getStatusColor, type Paint } from './paint.ts';
import type { RenderContext } from './render-context.ts';
import { joinToWidth, pluralize, sanitizeText, shortenTaskId } from './text.ts';
import type { TreeRow } from './tree-service.ts';

const INSTANCES_SHOWN = 5;

/** For example, `App Runner service Web  RUNNING, 1 healthy instance  https://…`. */
export function formatAppRunnerSummary(
  service: AppRunnerServiceResult,
  { paint, constructNames, width }: RenderContext,
): string {
  const { logicalId, status, image, healthyInstances, operations, serviceUrl } = service;
  const isRunning = status === 'RUNNING';
  const isReverted = operations[0]?.status === 'ROLLBACK_SUCCEEDED';
  const instances = image === null ? '' : `, ${pluralize(healthyInstances, 'healthy instance')}`;
  const parts = [
    `App Runner service ${paint.strong(sanitizeText(constructNames?.get(logicalId) ?? logicalId))}`,
    (isRunning && !isReverted ? paint.good : paint.warn)(`${status}${instances}`),
    ...(isReverted ? [sanitizeText(`rolled back to ${image}`)] : []),
    ...(isRunning ? [`https://${serviceUrl}`] : []),
  ];
  return joinToWidth(parts, width && width - 2).join('\n');
}

/** Shows the current operation, its instances and the newest failure in the live tree. */
export function buildAppRunnerRows(
  { operations: [operation], instances, failures, container }: AppRunnerServiceView,
  paint: Paint,
): TreeRow[] {
  if (operation === undefined) return [];
  const { type, status } = operation;
  return [
    {
      text: `      ${type} ${status}  ${extractName(container?.image ?? '')}`,
      weight: 1,
      color: getStatusColor(status, paint),
    },
    ...instances.slice(0, INSTANCES_SHOWN).map((instance) => ({
      text: `        ${shortenTaskId(instance.id)} ${instance.status}`,
      weight: 2,
      color: paint.faint,
    })),
    ...failures
      .slice(-1)
      .map(({ message }) => ({ text: `        ${message}`, weight: 1, color: paint.warn })),
  ];
}
