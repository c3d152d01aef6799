import { getKnownAnswers, listRebuildQuestions } from '../rebuild/decisions.ts';
import type { Blocker } from '../report.ts';
import { listQuestions } from '../translate/decisions.ts';
import { listNotes } from '../translate/notes.ts';
import { escapeText, formatSections, type Section } from '../translate/report-text.ts';
import { findInventoryBlockers, findRebuildBlockers } from './blockers.ts';
import { listFates, type ResourceFate, type StackFate } from './fates.ts';
import { listLosses } from './losses.ts';
import type { AnyInventory, Inventory } from './model.ts';
import {
  describeGroups,
  describeRebuild,
  describeRolePolicies,
  describeService,
  describeUrlUsers,
} from './report-facts.ts';
import { findServiceBlockers } from './service-blockers.ts';
import { toSource } from './source.ts';
import { getSubjectName } from './subject.ts';

const ADOPTION_NOTES = [
  'Changing nothing is an option: the stacks keep running without Copilot, and you can update them with CloudFormation.',
  'Do not delete a stack before "migrate verify-retain" passes. A plain delete destroys each resource without a retain policy, including the App Runner service and its default URL. Its custom resources also delete DNS records and certificates, and can remove the NAT gateways of the environment.',
  'Certificates and DNS records that the custom resources of the environment or of other kinds of workload created are not imported. They remain without an owner.',
  'That the import of the health check settings shows no difference, and that the plan stays empty after start-deployment, is unconfirmed on AWS.',
];

const CUTOVER_NOTES = [
  'The runbook creates ECS beside App Runner, starts its tasks, and then moves the traffic. "migrate status" prints the next step and the way back.',
  'The tasks, logs, alarms, public IPv4 addresses and a dedicated load balancer cost money, even without requests. So does App Runner, until you delete it.',
  'Delete the App Runner service only when it gets no more requests. That ends the way back.',
  'Automatic rollback of ECS deployments is off, so that only the runbook changes the revision. Turn it on when the migration is complete.',
];

/** Returns one sentence about what the inventory permits. */
export function describeOutcome(inventory: AnyInventory): string {
  const { copilot, rebuild } = inventory;
  const step = rebuild ? 'rebuilt on ECS' : copilot ? 'adopted by Terraform' : 'translated';
  const subject = inventory.kind === 'inventory' ? 'service' : 'environment';
  const outcome = `The ${subject} ${findInventoryBlockers(inventory).length > 0 ? 'cannot yet' : 'can'} be ${step}.`;
  if (subject === 'environment') return outcome;
  if (!copilot)
    return `${outcome} Copilot did not deploy it, so "migrate generate" does not apply.`;
  const kept = listFates(inventory).find(
    (one) => one.stack.kind === 'environment' && !one.isHandedOff,
  );
  return kept ? `${outcome} Stack ${kept.stack.name} is kept, which prevents a rebuild.` : outcome;
}

/** Returns the report in Markdown. It never shows the value of an environment variable. */
export function formatInventoryReport(inventory: AnyInventory): string {
  const { copilot, rebuild, account, region, capturedAt } = inventory;
  const hasService = inventory.kind === 'inventory';
  const isAdoption = copilot !== undefined && rebuild === undefined;
  const sections: readonly Section[] = [
    ['Blockers', findInventoryBlockers(inventory).map(explain)],
    [
      'Blockers of a later rebuild',
      hasService && isAdoption ? findRebuildBlockers(inventory).map(explain) : [],
    ],
    ['Before you start', isAdoption ? ADOPTION_NOTES : []],
    ['What the deletion of the stacks ends', isAdoption ? listLosses(inventory) : []],
    ...(hasService ? describeServices(inventory) : []),
    ...listFates(inventory).map(describeStack),
    ...(hasService && !isAdoption ? describeMove(inventory) : []),
  ];
  const origin = `Read from account ${account} in ${region} at ${capturedAt}. This migration has not been tested against real App Runner.`;
  const head = [
    `# Migration of ${escapeText(getSubjectName(inventory))}`,
    ...[describeOutcome(inventory), origin].map(escapeText),
  ];
  return `${[...head, ...formatSections(sections)].join('\n\n')}\n`;
}

function describeServices(inventory: Inventory): readonly Section[] {
  const { services, copilot, Certificates } = inventory;
  const [service, ...others] = services;
  return [
    ['Service', [...describeService(service), ...(copilot ? [] : service.blockers.map(explain))]],
    [
      'Certificates in this account',
      Certificates.map(({ CertificateArn, SubjectAlternativeNames, Status }) =>
        [CertificateArn, SubjectAlternativeNames?.join(' '), Status].join(', '),
      ),
    ],
    ['Users of the default URL', [...describeUrlUsers(inventory)]],
    ['Policies that name the instance role', copilot ? [...describeRolePolicies(inventory)] : []],
    ...others.map(
      (other): Section => [
        `Service ${other.Service['ServiceName']}`,
        [...findServiceBlockers(other).map(explain), ...describeService(other)],
      ],
    ),
  ];
}

function explain({ key, message, hint }: Blocker): string {
  return `${key}: ${message} ${hint}`;
}

function describeMove(inventory: Inventory): readonly Section[] {
  const { rebuild } = inventory;
  const source = toSource(inventory);
  const questions = rebuild
    ? listRebuildQuestions(inventory, source, {})
    : listQuestions(source, {});
  return [
    [
      'Required decisions',
      questions.flatMap((one) => (one.isRequired ? `${one.key}: ${one.help}` : [])),
    ],
    ['Shared security groups', rebuild ? [...describeGroups(inventory, rebuild)] : []],
    ['Rebuild', rebuild ? [...describeRebuild(rebuild)] : []],
    ['What changes', [...listNotes(source, getKnownAnswers(inventory))]],
    ['Cutover and the way back', rebuild ? CUTOVER_NOTES : []],
  ];
}

function describeStack({ stack, isHandedOff, reasons, resources }: StackFate): Section {
  return [
    `Stack ${stack.name} (${stack.kind}): ${isHandedOff ? 'handed off' : 'kept'}`,
    [...reasons.map((reason) => `Kept: ${reason}`), ...resources.map(describeResource)],
  ];
}

function describeResource({ resource, fate, imports, isSupplied }: ResourceFate): string {
  const { logicalId, type, physicalId } = resource;
  const targets = imports.map((target) => `${target.type} ${target.id}`).join(', ');
  if (isSupplied && !targets) return `${logicalId} (${type}): retained without an owner`;
  const cleanup = type.startsWith('Custom::')
    ? '. Its handler must not run, and there is nothing to delete.'
    : `. Delete ${physicalId} after the handoff.`;
  const detail = fate === 'manual-cleanup' ? cleanup : targets && ` as ${targets}`;
  return `${logicalId} (${type}): ${fate}${detail}`;
}
