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
  /** Where the value goes if the table does not fit. The last such column goes first. */
  readonly ifNarrow?: 'below' | 'omit';
}

/** The table columns of each read-only command. `--output json` includes all fields. */
export const COLUMNS = {
  stacks: [
    textColumn('StackName'),
    textColumn('Region'),
    textColumn('Account'),
    statusColumn('StackStatus'),
    allowOmission(stackTimeColumn('CreationTime')),
    allowOmission(stackTimeColumn('LastUpdatedTime')),
    labeledColumn('KubeContext'),
    labeledColumn('KubeNamespace'),
    moveBelow(textColumn('StackStatusReason')),
  ],
  events: [
    allowOmission(textColumn('Timestamp')),
    statusColumn('ResourceStatus'),
    textColumn('LogicalResourceId'),
    allowOmission(textColumn('ResourceType')),
    moveBelow(textColumn('ResourceStatusReason')),
  ],
  resources: [
    textColumn('LogicalResourceId'),
    statusColumn('ResourceStatus'),
    allowOmission(textColumn('ResourceType')),
    moveBelow(textColumn('PhysicalResourceId')),
    moveBelow(textColumn('ResourceStatusReason')),
  ],
  outputs: [
    // Only outputs from several places have a Region or an account.
    {
      title: 'StackName',
      value: (item) => ((item['Region'] ?? item['Account']) ? formatField(item, 'StackName') : ''),
    },
    textColumn('Region'),
    textColumn('Account'),
    textColumn('OutputKey'),
    textColumn('OutputValue'),
    labeledColumn('ExportName'),
    textColumn('Description'),
    labeledColumn('BrowserUrl'),
    labeledColumn('LocalUrl'),
    labeledColumn('ForwardCommand'),
  ],
  services: [
    textColumn('serviceName'),
    textColumn('Region'),
    textColumn('Account'),
    allowOmission(statusColumn('status')),
    countColumn('desiredCount'),
    countColumn('runningCount'),
    allowOmission(countColumn('pendingCount')),
    {
      title: 'rolloutState',
      value: (item) => formatPrimaryField(item, 'rolloutState'),
      isStatus: true,
    },
    {
      title: 'failedTasks',
      ifNarrow: 'omit',
      value: (item) => formatPrimaryField(item, 'failedTasks'),
      alignRight: true,
      needsLabel: true,
    },
    {
      title: 'taskDefinition',
      ifNarrow: 'omit',
      value: (item) => extractName(formatField(item, 'taskDefinition')),
    },
    moveBelow(textColumn('serviceUrl')),
  ],
  tasks: [
    textColumn('service'),
    { title: 'task', value: (item) => extractName(formatField(item, 'taskArn')) },
    statusColumn('lastStatus'),
    allowOmission(labeledColumn('healthStatus')),
    {
      title: 'taskDefinition',
      ifNarrow: 'omit',
      value: (item) => extractName(formatField(item, 'taskDefinitionArn')),
    },
    { title: 'ports', ifNarrow: 'below', value: formatPorts },
    allowOmission(labeledColumn('startedAt')),
    allowOmission(labeledColumn('stoppedAt')),
    allowOmission(textColumn('stopCode')),
    { title: 'exitCodes', ifNarrow: 'below', value: formatExitCodes, needsLabel: true },
    moveBelow(textColumn('stoppedReason')),
  ],
} as const satisfies Record<string, readonly Column[]>;

function textColumn(name: string): Column {
  return { title: name, value: (item) => formatField(item, name) };
}

function moveBelow(column: Column): Column {
  return { ...column, ifNarrow: 'below' };
}

function allowOmission(column: Column): Column {
  return { ...column, ifNarrow: 'omit' };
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
