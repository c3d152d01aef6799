/** Combines an inventory and the operator's decisions into the facts of a rebuild. */
import {
  assertDefined,
  computeDigest,
  isObject,
  type JsonObject,
  type JsonValue,
  mapPairs,
} from '../../../base/common/index.ts';
import { getScope } from '../adopt/services.ts';
import { predictValidation } from '../dns/validation.ts';
import type { Handoff, Inventory } from '../inventory/model.ts';
import { toSource } from '../inventory/source.ts';
import type { Migration } from '../manifest/model.ts';
import type { Blocker } from '../report.ts';
import { findUnanswered } from '../translate/decisions.ts';
import { getBoundary, getImageConfiguration, type Source } from '../translate/source.ts';
import { listCarriedTags } from '../translate/tags.ts';
import { declareContainer } from '../translate/task.ts';
import { translateService } from '../translate/translate.ts';
import {
  getKnownAnswers,
  listRebuildQuestions,
  type RebuildDecisions,
  resolveValidationRecord,
} from './decisions.ts';
import { resolveHost } from './host.ts';
import { resolveInstanceRole } from './instance-role.ts';
import { createResolver, type Resolver } from './resolver.ts';
import { resolveSharedLoadBalancer } from './shared-load-balancer.ts';
import { createTaskFormat } from './task-blocks.ts';

export interface BuiltMigration {
  /** Absent if there are blockers. */
  readonly migration?: Migration;
  readonly blockers: readonly Blocker[];
  readonly unusedDecisions: readonly string[];
}

/** Returns the migration, or everything that prevents it. */
export function buildMigration(inventory: Inventory, decisions: RebuildDecisions): BuiltMigration {
  const { rebuild: facts, partition, account, region } = inventory;
  if (facts === undefined) {
    const message = 'The inventory does not prove that the service has left Copilot.';
    const hint =
      'Adopt the service, run "migrate verify-handoff" and then "migrate inventory --mode rebuild". For a standalone service, use "migrate translate".';
    return { blockers: [{ key: 'handoff_missing', message, hint }], unusedDecisions: [] };
  }
  const source = toSource(inventory);
  const questions = listRebuildQuestions(inventory, source, decisions);
  const applies = (name: string) => questions.some(({ key }) => key === name);
  const unusedDecisions = Object.keys(decisions).filter((key) => !applies(key));
  const answers: RebuildDecisions = Object.fromEntries(
    Object.entries(decisions).filter(([key]) => applies(key)),
  );
  const { model, blockers: translated } = translateService(
    applySizes(source, answers),
    {
      ...answers,
      ...getKnownAnswers(inventory),
    },
    'rebuild',
  );
  const resolver = createResolver(inventory, facts, answers);
  const { Service, blockers: found } = inventory.services[0];
  const arn = String(Service['ServiceArn']);
  const address = resolver.findAddress(arn);
  const target = resolveHost(resolver);
  const instanceRole = resolveInstanceRole(resolver, source);
  const shared = resolveSharedLoadBalancer(resolver, source, address, target?.host);
  const work = resolveWork(resolver, source);
  if (!facts.image && !translated.some(({ key }) => key === 'ImageIdentifier'))
    resolver.block(
      'image_unknown',
      'The linux/amd64 digest of the image is unknown.',
      'Run "migrate inventory --mode rebuild" again.',
    );
  if (
    model &&
    !model.loadBalancer.isDualStack &&
    answers.ingress_sources?.every((block) => block.includes(':'))
  )
    resolver.block(
      'ingress_sources',
      'The load balancer has only IPv4 addresses, and every source is IPv6.',
      'Add an IPv4 CIDR block.',
    );
  const imported = target?.domain?.validationRecords ?? [];
  const predicted = target
    ? predictValidation(target.host, inventory.Certificates, imported).blockers
    : [];
  const blockers = [
    ...found,
    ...translated,
    ...resolver.blockers,
    ...predicted,
    ...findUnanswered(questions, answers),
  ];
  if (blockers.length > 0) return { blockers, unusedDecisions };

  const { container, loadBalancer, ...others } = assertDefined(
    model,
    'nothing blocks the translation',
  );
  // Every input is answered, except for the certificate that the migration requests.
  const service = {
    ...others,
    container: { ...container, image: facts.image },
    loadBalancer: { ...loadBalancer, hosts: [target?.host], certificate: '' },
    inputs: [],
  } as Migration['service'];
  const base = { partition, account, region, service, names: createNames(service.name) };
  const { root: adoptedRoot, lineage } = facts.handoff;
  const scope = getScope(facts.handoff, arn);
  const adoptedValidationNames = target ? listAdoptedValidationNames(facts.handoff, target) : [];
  const [tags, boundary] = [listCarriedTags(source), getBoundary(source)];
  const migration: Migration = {
    ...base,
    ...(tags.length > 0 && { tags: mapPairs(tags, 'Key', 'Value') }),
    ...(boundary && { boundary }),
    generatedAt: inventory.capturedAt,
    adoptedRoot,
    ...(lineage && { lineage }),
    ...(scope && { scope }),
    appRunner: { arn, name: service.name, id: Service.ServiceId ?? '', address, Service },
    containerDefinition: createContainerDefinition(base),
    ...assertDefined(target, 'an unknown host blocks'),
    ...(adoptedValidationNames.length > 0 && { adoptedValidationNames }),
    ...resolveValidationRecord(answers).values,
    ...(instanceRole && { instanceRole }),
    ...(work && { work }),
    ingressSources: answers.ingress_sources ?? [],
    probe: {
      path: assertDefined(answers.safe_path, 'safe_path is required'),
      status: assertDefined(answers.safe_status, 'safe_status is required'),
    },
    ...(shared && { shared }),
    ...(answers.alarm_5xx_threshold && { alarmThreshold: answers.alarm_5xx_threshold }),
    ...(facts.peakInstances !== undefined && { peakInstances: facts.peakInstances }),
    ...(answers.accepted_size && { acceptedSize: answers.accepted_size }),
    ...(facts.network && { network: facts.network }),
  };
  return { migration, blockers, unusedDecisions };
}

function applySizes(
  source: Source,
  { min_size: MinSize, max_size: MaxSize }: RebuildDecisions,
): Source {
  const scaling = source.AutoScalingConfiguration;
  const sizes = { ...(MinSize && { MinSize }), ...(MaxSize && { MaxSize }) };
  return scaling ? { ...source, AutoScalingConfiguration: { ...scaling, ...sizes } } : source;
}

/** The association of another service can cover the host too, for example as its `www` name. */
function listAdoptedValidationNames(
  { addresses }: Handoff,
  { host, zone, domain }: Pick<Migration, 'host' | 'zone' | 'domain'>,
): readonly string[] {
  return Object.keys(addresses).flatMap((importId) => {
    const [, zoneId, name = '', validated] = /^([^_]+)_(_[^.]+\.(.+))_CNAME$/.exec(importId) ?? [];
    const isOwn = domain?.validationRecords.some((record) => record.name === name);
    return zoneId === zone?.id && validated === host && !isOwn ? name : [];
  });
}

function resolveWork({ answers: { background_work: work }, block }: Resolver, source: Source) {
  if (typeof work !== 'object') return undefined;
  if (getImageConfiguration(source).RuntimeEnvironmentVariables?.[work.variable] !== work.on) {
    block(
      'background_work',
      `${work.variable} does not have its on value on App Runner, so a rollback could not restore the service.`,
      'Correct the switch, or set the variable in the adopted root and repeat "migrate verify-handoff" and "migrate inventory".',
    );
  }
  return work;
}

/** App Runner allows 40 characters and underscores. Elastic Load Balancing allows 32 and none. */
function createNames(name: string): Migration['names'] {
  const stem = name
    .replaceAll('_', '-')
    .replace(/^internal-/i, 'ecs-')
    .slice(0, 23);
  const isValid = /^(?!internal-)[a-z\d-]{1,31}[a-z\d]$/i.test(name);
  const short = isValid ? name : `${stem}-${computeDigest('sha256', name).slice(0, 8)}`;
  const group = name.replace(/^sg-/i, 'ecs-$&');
  return {
    service: name,
    family: name,
    loadBalancer: short,
    targetGroup: short,
    logGroup: `/ecs/${name}`,
    executionRole: `${name}-execution`,
    taskSecurityGroup: `${group}-task`,
    loadBalancerSecurityGroup: `${group}-load-balancer`,
    loadBalancerAlarm: `${name}-load-balancer-5xx`,
    appRunnerAlarm: `${name}-app-runner-5xx`,
  };
}

/** Includes the values that ECS would add, so that the registered definition is the same. */
export function createContainerDefinition(
  base: Parameters<typeof createTaskFormat>[0],
): JsonObject {
  const { container } = base.service;
  return {
    ...toCamelCase(declareContainer(container, createTaskFormat(base))),
    essential: true,
    portMappings: [{ containerPort: container.port, hostPort: container.port, protocol: 'tcp' }],
  };
}

function toCamelCase(object: JsonObject): JsonObject {
  const convert = (value: JsonValue): JsonValue => {
    if (Array.isArray(value)) return value.map(convert);
    return isObject(value) ? toCamelCase(value) : value;
  };
  return Object.fromEntries(
    Object.entries(object).map(([key, value]) => [
      key.charAt(0).toLowerCase() + key.slice(1),
      convert(value),
    ]),
  );
}
