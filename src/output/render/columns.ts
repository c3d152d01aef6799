import { extractName, filterObjects, type JsonObject } from '../../base/common/index.ts';
import { formatPortBinding } from './text.ts';

const FIRST_REAL_TIME_MS = Date.UTC(2020, 0, 1);

export interface Column {
  readonly title: string;
  readonly value: (item: JsonObject) => string;
  /** Color the cell according to the status it contains. */
  readonly isStatus?: boolean;
  readonly alignRight?: boolean;
  /** Without the heading, the value alone does not say what it is. */
  readonly needsLabel?: boolean;
}

/** The table columns of each read-only command. `--output json` includes all fields. */
export const COLUMNS = {
  stacks: [
    textColumn('StackName'),
    statusColumn('StackStatus'),
    stackTimeColumn('CreationTime'),
    stackTimeColumn('LastUpdatedTime'),
    labeledColumn('KubeContext'),
    labeledColumn('KubeNamespace'),
    textColumn('StackStatusReason'),
  ],
  events: [
    textColumn('Timestamp'),
    statusColumn('ResourceStatus'),
    textColumn('LogicalResourceId'),
    textColumn('ResourceType'),
    textColumn('ResourceStatusReason'),
  ],
  resources: [
    textColumn('LogicalResourceId'),
    statusColumn('ResourceStatus'),
    textColumn('ResourceType'),
    textColumn('PhysicalResourceId'),
    textColumn('ResourceStatusReason'),
  ],
  outputs: [
    textColumn('OutputKey'),
    textColumn('OutputValue'),
    labeledColumn('ExportName'),
    textColumn('Description'),
    labeledColumn('LocalUrl'),
    labeledColumn('ForwardCommand'),
  ],
  services: [
    textColumn('serviceName'),
    statusColumn('status'),
    countColumn('desiredCount'),
    countColumn('runningCount'),
    countColumn('pendingCount'),
    {
      title: 'rolloutState',
      value: (item) => formatPrimaryField(item, 'rolloutState'),
      isStatus: true,
    },
    {
      title: 'failedTasks',
      value: (item) => formatPrimaryField(item, 'failedTasks'),
      alignRight: true,
      needsLabel: true,
    },
    { title: 'taskDefinition', value: (item) => extractName(formatField(item, 'taskDefinition')) },
    textColumn('serviceUrl'),
  ],
  tasks: [
    textColumn('service'),
    { title: 'task', value: (item) => extractName(formatField(item, 'taskArn')) },
    statusColumn('lastStatus'),
    labeledColumn('healthStatus'),
    {
      title: 'taskDefinition',
      value: (item) => extractName(formatField(item, 'taskDefinitionArn')),
    },
    { title: 'ports', value: formatPorts },
    labeledColumn('startedAt'),
    labeledColumn('stoppedAt'),
    textColumn('stopCode'),
    { title: 'exitCodes', value: formatExitCodes, needsLabel: true },
    textColumn('stoppedReason'),
  ],
} as const satisfies Record<string, readonly Column[]>;

function textColumn(name: string): Column {
  return { title: name, value: (item) => formatField(item, name) };
}

function labeledColumn(name: string): Column {
  return { ...textColumn(name), needsLabel: true };
}

/** The clock of a simulation starts in the year 2000, which says nothing about a stack's age. */
function stackTimeColumn(name: string): Column {
  const value = (item: JsonObject): string => {
    const time = formatField(item, name);
    return Date.parse(time) < FIRST_REAL_TIME_MS ? '(simulated)' : time;
  };
  return { ...labeledColumn(name), value };
}

function statusColumn(name: string): Column {
  return { ...textColumn(name), isStatus: true };
}

function countColumn(name: string): Column {
  return { ...labeledColumn(name), alignRight: true };
}

function formatField(item: JsonObject, name: string): string {
  const value = item[name];
  if (value === undefined || value === null) return '';
  return typeof value === 'object' ? JSON.stringify(value) : String(value);
}

/** Formats a field of the service's PRIMARY deployment. */
function formatPrimaryField({ deployments }: JsonObject, name: string): string {
  const found = filterObjects(deployments).find((deployment) => deployment['status'] === 'PRIMARY');
  return found === undefined ? '' : formatField(found, name);
}

/** For example, `app 1, proxy 0`. */
function formatExitCodes({ containers }: JsonObject): string {
  return filterObjects(containers)
    .filter(({ exitCode }) => typeof exitCode === 'number')
    .map((container) => `${formatField(container, 'name')} ${formatField(container, 'exitCode')}`)
    .join(', ');
}

function formatPorts({ containers, lastStatus }: JsonObject): string {
  if (lastStatus !== 'RUNNING') return '';
  return filterObjects(containers)
    .flatMap(({ networkBindings }) => filterObjects(networkBindings))
    .map(formatPortBinding)
    .join(', ');
}
