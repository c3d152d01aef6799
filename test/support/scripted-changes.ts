// Changes to the links between the stacks of the scripted project.

import {
  CONNECTION_NAMES,
  CONNECTIONS,
  type Connection,
  copyFile,
  deleteFile,
  type FileEdit,
  formatDeployCommand,
  replaceText,
} from './scripted-project.ts';

export interface LinkChange {
  readonly name: string;
  /** The connection that the change needs alone in its stack. */
  readonly alone?: Connection;
  /** Edits of both versions. */
  readonly setup?: readonly FileEdit[];
  readonly edits: readonly FileEdit[];
}

const ACCESS = 'infra/access.yml';
const DATA = 'infra/data.yml';
const PLATFORM = 'infra/platform.yml';
const WEB = 'infra/web.yml';
const SCRIPT = 'deploy.sh';

const disconnect = replaceText(ACCESS, /(Topic \}\n).*/s, '$1');
const closePort = replaceText(ACCESS, 'FromPort: 8080, ToPort: 8080', 'FromPort: 80, ToPort: 80');
const deleteAccess = [deleteFile(ACCESS), replaceText(SCRIPT, formatDeployCommand('access'))];
const renameAccess = [
  copyFile(ACCESS, 'infra/firewall.yml'),
  replaceText(SCRIPT, ACCESS, 'infra/firewall.yml'),
];
const copyPlatform = copyFile(PLATFORM, 'infra/platform-v2.yml');
const inlineQueue = replaceText(WEB, '!ImportValue shop-Queue', 'jobs');
const removeQueueExport = replaceText(DATA, /.*shop-Queue.*\n/);
const raiseCount = replaceText(WEB, '!Ref Count', '2');
const addRegion: FileEdit = (files) => {
  files['overcast-cfn.yml'] = 'region: eu-west-1\n';
};
const nameRole = replaceText(ACCESS, '!ImportValue shop-RoleName', 'shop-execution');

/** An export is the only link of the stack `events`. */
const addEvents: readonly FileEdit[] = [
  (files) => {
    files['infra/events.yml'] =
      'Resources:\n  Topic: { Type: AWS::SNS::Topic }\nOutputs:\n  Arn: { Value: !Ref Topic, Export: { Name: shop-Topic } }\n';
  },
  replaceText(SCRIPT, 'set -e\n', `set -e\n${formatDeployCommand('events')}`),
  replaceText(WEB, 'DockerLabels: { ', 'DockerLabels: { topic: !ImportValue shop-Topic, '),
];
const inlineTopic = replaceText(WEB, '!ImportValue shop-Topic', 'orders');
const removeTopicExport = replaceText('infra/events.yml', /Outputs.*/s);

/** No command deploys anything, so `platform` has the connections. */
const removeScript: readonly FileEdit[] = [
  deleteFile(SCRIPT),
  (files) => {
    const local = Object.values(CONNECTIONS)
      .join('')
      .replace(/!ImportValue shop-(Tasks|Edge|Targets|Listener|Role)(Name)?/g, '!Ref $1');
    replaceText(PLATFORM, 'Outputs:', `${local}Outputs:`)(files);
  },
  deleteFile(ACCESS),
  deleteFile('infra/wiring.yml'),
];

/** Only `staging` has a rule that a change can remove without an effect on `prod`. */
const addStages: readonly FileEdit[] = [
  replaceText(
    ACCESS,
    'Resources:',
    'Parameters:\n  Open: { Type: String }\nConditions:\n  IsOpen: !Equals [!Ref Open, "yes"]\nResources:',
  ),
  replaceText(ACCESS, 'Ingress, ', 'Ingress, Condition: IsOpen, '),
  replaceText(SCRIPT, ACCESS, `${ACCESS} --parameter-overrides Open=yes`),
  copyFile(SCRIPT, 'deploy-prod.sh'),
  copyFile(SCRIPT, 'deploy-staging.sh'),
  deleteFile(SCRIPT),
];

/** A second service stack claims the name of the first, so they get separate accounts. */
const addRival: readonly FileEdit[] = [
  replaceText(WEB, 'LaunchType:', 'ServiceName: web\n      LaunchType:'),
  copyFile(WEB, 'infra/worker.yml'),
  replaceText(SCRIPT, /$/, formatDeployCommand('worker')),
];

export const BREAKING_LINK_CHANGES: readonly LinkChange[] = [
  ...CONNECTION_NAMES.map((alone) => ({
    name: `removing the only ${alone}`,
    alone,
    edits: [disconnect],
  })),
  {
    name: 'removing a policy that names its role',
    alone: 'policy',
    setup: [nameRole],
    edits: [disconnect],
  },
  { name: 'deleting the template of a connection', edits: deleteAccess },
  {
    name: 'no longer deploying a connection',
    edits: [replaceText(SCRIPT, formatDeployCommand('access'))],
  },
  {
    name: 'removing a connection that a configuration amends',
    setup: [addRegion],
    edits: [disconnect],
  },
  {
    name: 'renaming a template and removing its connection',
    edits: [disconnect, ...renameAccess, deleteFile(ACCESS)],
  },
  {
    name: 'switching a stack to a template without its connection',
    edits: [...renameAccess, replaceText('infra/firewall.yml', /(Topic \}\n).*/s, '$1')],
  },
  {
    name: 'replacing the imports of a rule with literals',
    alone: 'ingress rule',
    edits: [replaceText(ACCESS, /!ImportValue shop-\w+/g, 'sg-0123456789abcdef0')],
  },
  { name: 'removing an export that is in use', edits: [removeQueueExport] },
  { name: 'removing an export before its import', edits: [removeQueueExport, inlineQueue] },
  { name: 'removing the only export of a stack', setup: addEvents, edits: [removeTopicExport] },
  {
    name: 'removing the only export before its import',
    setup: addEvents,
    edits: [removeTopicExport, inlineTopic],
  },
  {
    name: 'removing an output that the script passes',
    edits: [replaceText(PLATFORM, /.*ClusterName.*\n/)],
  },
  { name: 'renaming an SSM parameter', edits: [replaceText(DATA, '/shop/files', '/shop/volume')] },
  {
    name: 'closing a port beside a copy',
    alone: 'ingress rule',
    setup: [copyPlatform],
    edits: [closePort],
  },
  {
    name: 'closing a port and adding a copy',
    alone: 'ingress rule',
    edits: [copyPlatform, closePort],
  },
  {
    name: 'removing an export that a copy still has',
    setup: [copyFile(DATA, 'infra/data-v1.yml')],
    edits: [removeQueueExport],
  },
  {
    name: 'changing a port and adding a copy, without a script',
    setup: removeScript,
    edits: [
      copyPlatform,
      replaceText(WEB, /ContainerPort: 8080/g, 'ContainerPort: 9090'),
      replaceText('web/Dockerfile', '8080', '9090'),
    ],
  },
  {
    name: 'removing the only ingress rule of a further environment',
    alone: 'ingress rule',
    setup: addStages,
    edits: [replaceText('deploy-staging.sh', 'Open=yes', 'Open=no')],
  },
  {
    name: 'removing a connection of stacks in separate accounts',
    setup: addRival,
    edits: [disconnect],
  },
];

export const HARMLESS_LINK_CHANGES: readonly LinkChange[] = [
  { name: 'replacing an import with a literal', edits: [inlineQueue] },
  { name: 'replacing the only import of a stack', setup: addEvents, edits: [inlineTopic] },
  {
    name: 'removing an import before its export',
    setup: addEvents,
    edits: [
      inlineTopic,
      removeTopicExport,
      replaceText(SCRIPT, formatDeployCommand('events')),
      replaceText(SCRIPT, /$/, formatDeployCommand('events')),
    ],
  },
  {
    name: 'deleting a template that is no longer imported',
    setup: addEvents,
    edits: [
      inlineTopic,
      deleteFile('infra/events.yml'),
      replaceText(SCRIPT, formatDeployCommand('events')),
    ],
  },
  { name: 'renaming a template', edits: [...renameAccess, deleteFile(ACCESS)] },
  { name: 'adding a copy', edits: [copyPlatform, raiseCount] },
  {
    name: 'adding a copy, without a script',
    setup: removeScript,
    edits: [copyPlatform, raiseCount],
  },
  {
    name: 'adding a copy with a closer name, without a script',
    setup: removeScript,
    edits: [copyFile(PLATFORM, 'infra/web-platform.yml'), raiseCount],
  },
  {
    name: 'switching a stack to a copy',
    edits: [copyPlatform, replaceText(SCRIPT, PLATFORM, 'infra/platform-v2.yml')],
  },
  {
    name: 'removing a rule that nothing needs',
    alone: 'ingress rule',
    setup: [replaceText('infra/wiring.yml', /$/, CONNECTIONS['ingress rule']), closePort],
    edits: [disconnect],
  },
  {
    name: 'deleting a template that nothing needs',
    alone: 'ingress rule',
    setup: [replaceText('infra/wiring.yml', /$/, CONNECTIONS['ingress rule']), closePort],
    edits: deleteAccess,
  },
  { name: 'naming a role instead of importing it', alone: 'policy', edits: [nameRole] },
];
