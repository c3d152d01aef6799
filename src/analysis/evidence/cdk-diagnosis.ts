import type { JsonObject } from '../../base/common/index.ts';
import type { PrintedEvent } from './printed-events.ts';

/** A resource in the diagnosis that follows a failed `cdk deploy`, or that `cdk diagnose` prints. */
export interface DiagnosedResource extends Omit<PrintedEvent, 'status'> {
  /** The paragraphs below the reason, such as a stopped task and its log. */
  readonly details: readonly (readonly string[])[];
}

/** `❌ Stack Web:` or `❌  Web failed: …`. A terminal may not have kept the symbol. */
const FAILED_STACK = /^(?:\S{1,3} +)?(?:Stack ([\w-]+):$|([\w-]+) failed: )/;
const CAPTION =
  /(?:Resource updates failed|(?:Early validation failed for|Failed to create) change set \S+):$/;
/** `Web/Api/Service  (AWS::ECS::Service ApiService1A2B)` */
const RESOURCE = /^\S.* \((\w+::[\w:@-]+) (\w+)\)$/;

export function parseCdkDiagnosis(all: readonly string[]): readonly DiagnosedResource[] {
  const blocks: (Omit<DiagnosedResource, 'reason' | 'details'> & { paragraphs: string[][] })[] = [];
  let stackName = '';
  let isOpen = false;
  let paragraphs: string[][] = [];
  for (const line of all.map((item) => item.trim())) {
    const stack = FAILED_STACK.exec(line);
    const [, type, logicalId] = (isOpen && RESOURCE.exec(line)) || [];
    if (stack !== null || CAPTION.test(line)) {
      stackName = stack?.[1] ?? stack?.[2] ?? stackName;
      isOpen = CAPTION.test(line);
      paragraphs = [];
    } else if (type !== undefined && logicalId !== undefined) {
      paragraphs = [[]];
      blocks.push({ stackName, logicalId, type, paragraphs });
    } else if (paragraphs.length > 0 && (line === '' || line.startsWith('Source Location:')))
      paragraphs.push([]);
    else paragraphs.at(-1)?.push(line);
  }
  return blocks.map(({ paragraphs: [reason = [], ...details], ...resource }) => ({
    ...resource,
    reason: reason.join(' '),
    details,
  }));
}

/** Returns the stopped tasks, service events and log events in the details of ECS services. */
export function listDiagnosedItems(resources: readonly DiagnosedResource[]): readonly JsonObject[] {
  const services = resources.filter(({ type }) => type === 'AWS::ECS::Service');
  return services.flatMap(({ details }) => [
    ...details.flatMap(parseStoppedTask),
    ...details.flatMap(([message = '']) => (message.startsWith('(service ') ? { message } : [])),
    // The log lines do not name their task.
    ...(services.length === 1 ? details.flatMap(parseLog) : []),
  ]);
}

function parseStoppedTask(lines: readonly string[]): readonly JsonObject[] {
  const [, stoppedReason] = /^Task stopped: (.+)/.exec(lines[0] ?? '') ?? [];
  if (stoppedReason === undefined) return [];
  const containers = new Map<string, JsonObject>();
  for (const line of lines) {
    const [, name, reason, exitCode] =
      /^Container "([^"]+)"(?:: (.+)| exited with code (-?\d+))$/.exec(line) ?? [];
    if (name === undefined) continue;
    const member = reason === undefined ? { exitCode: Number(exitCode) } : { reason };
    containers.set(name, { name, ...containers.get(name), ...member });
  }
  const link = lines.find((line) => line.startsWith('Tasks: ')) ?? '';
  const service = /\/services\/([\w-]+)/.exec(link)?.[1];
  const task = {
    stoppedReason,
    containers: [...containers.values()],
    ...(service && { group: `service:${service}` }),
  };
  return [task];
}

/** A link to the console ends the lines of a log. */
function parseLog(lines: readonly string[]): readonly JsonObject[] {
  const end = lines.findIndex((line) => line.startsWith('Logs: https://'));
  return lines
    .slice(0, Math.max(0, end))
    .filter((line) => !/^(\.\.\. \(\d+ earlier lines omitted|\(showing logs from last )/.test(line))
    .map((message) => ({ timestamp: '', message }));
}
