/** The steps that only `status` prints, because their commands depend on the account. */
import type { JsonObject } from '../../../base/common/index.ts';
import type { Migration } from '../manifest/model.ts';
import type { Action, Step } from './steps.ts';

export type Alignment = Extract<Action, { kind: 'align' }>;

export function createEmergencyStep({ zone }: Migration, batch: JsonObject): Step {
  const options = { 'hosted-zone-id': zone.id, 'change-batch': JSON.stringify(batch) };
  return {
    id: 'emergency',
    title: 'Return all traffic to App Runner',
    text: 'Resolvers keep the old answer for one TTL. Background work stays where it is.',
    actions: [{ kind: 'aws', command: 'route53 change-resource-record-sets', options }],
  };
}

export function createAlignStep(patches: Alignment['patches'], isRollback: boolean): Step {
  return {
    id: 'align',
    title: 'Make the Terraform files match the account',
    text: 'This step only copies files, so that no later plan reverses the manual change.',
    actions: [{ kind: 'align', patches, isRollback }],
  };
}

export function createScaleUpStep({ region, service, names }: Migration): Step {
  const options = {
    region,
    cluster: service.cluster,
    service: names.service,
    'desired-count': String(Math.max(service.scaling.minSize, 1)),
    query: 'service.desiredCount',
  };
  return {
    id: 'scale-up',
    title: 'Start the ECS tasks again',
    text: 'The service is scaled to zero. Terraform does not manage its desired count.',
    actions: [{ kind: 'aws', command: 'ecs update-service', options }],
  };
}

export function createResumeStep({ region, appRunner }: Migration): Step {
  const options = { region, 'service-arn': appRunner.arn, query: 'Service.Status' };
  return {
    id: 'resume',
    title: 'Resume the App Runner service',
    text: 'Wait until the service is RUNNING before you continue.',
    actions: [{ kind: 'aws', command: 'apprunner resume-service', options }],
  };
}

/** Stands in for worker-off-rollback until the stage that generates its patch. */
export function createRestoreWorkStep({ appRunner }: Migration): Step {
  return {
    id: 'restore-work',
    title: 'Start background work on App Runner',
    text: 'The adopted root still has the work on. No gate checks this plan, so approve it only if it changes nothing else.',
    actions: [{ kind: 'reapply', address: appRunner.address }],
  };
}
