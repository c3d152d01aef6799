/**
 * The steps that replace a gated one after App Runner was deleted. The gates of the adopted root
 * need the service, and only a rollback clears a partial rebuild, so Terraform asks for approval.
 */
import { ADDRESSES, getAdoptedNames } from '../manifest/layout.ts';
import type { Migration } from '../manifest/model.ts';
import { createClaimFiles } from '../rebuild/shared-claims.ts';
import type { Leftovers } from './situation.ts';
import type { Step } from './steps.ts';

const UNGATED = 'No gate checks this plan, so approve it only if';

/** Leaves the TTL alone, because the record no longer leads to a service. */
export function createTrustStep(migration: Migration): Step {
  const { instanceRole, shared } = migration;
  const files = [
    getAdoptedNames(migration).prepareFile,
    ...Object.keys(createClaimFiles(migration)),
  ];
  const targets = [instanceRole, shared].flatMap((resource) => resource?.address ?? []);
  return {
    id: 'prepare-for-ecs',
    title: 'Prepare the adopted resources without App Runner',
    text: `This step replaces prepare. ECS will run the image and the variables of the inventory. ${UNGATED} it changes at most the trust policy of the instance role and the idle timeout of a shared load balancer.`,
    actions: [{ kind: 'reapply', root: 'adopted', targets, phase: 'prepare', files }],
  };
}

export function createImportValidationStep(migration: Migration): Step {
  const { validationFile, validationRecord } = getAdoptedNames(migration);
  const [targets, files] = [[validationRecord], [validationFile]];
  return {
    id: 'import-validation',
    title: 'Import the validation record without App Runner',
    text: `This step replaces adopt-validation. ${UNGATED} it imports one record and changes nothing.`,
    actions: [{ kind: 'reapply', root: 'adopted', targets, phase: 'adopt-validation', files }],
  };
}

export const REPLACE_CERTIFICATE: Step = {
  id: 'replace-certificate',
  title: 'Request the certificate again',
  text: `The certificate has failed, or is too old for the rebuild step. ${UNGATED} it replaces the certificate and nothing else.`,
  actions: [
    {
      kind: 'reapply',
      root: 'rebuild',
      targets: [ADDRESSES.certificate],
      replaced: ADDRESSES.certificate,
      phase: 'cert-request',
    },
  ],
};

export const FINISH_REVISION: Step = {
  id: 'finish-revision',
  title: 'Complete the interrupted rollback step',
  text: `Its revision can still be pending, which would block later plans. No task uses it. ${UNGATED} it does no more than register one task definition.`,
  actions: [
    { kind: 'reapply', root: 'rebuild', targets: [ADDRESSES.offTwin], phase: 'taskdef-off' },
  ],
};

export function createRestoreStep({ imports }: Leftovers): Step {
  return {
    id: 'restore-rebuild',
    title: 'Create what the rebuild root lacks',
    text: `An interrupted apply or a rollback has left the root incomplete. This step imports what a rollback keeps, and applies the whole root. ${UNGATED} it deletes nothing.`,
    actions: [{ kind: 'reapply', root: 'rebuild', imports, phase: 'rebuild' }],
  };
}
