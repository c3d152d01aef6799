/** The files that several phases replace, which show what the Terraform roots would apply. */
import { getAdoptedNames, getDomainFile } from '../manifest/layout.ts';
import type { Migration } from '../manifest/model.ts';

export interface PatchedFile {
  readonly root: 'adopted' | 'rebuild';
  readonly name: string;
  /** Matches the IDs of the phases that replace the file. */
  readonly phases: RegExp;
}

export type Subject = 'prepare' | 'dns' | 'appRunner' | 'service';

/** What the migration's directory and the roots show. */
export interface Progress {
  /** The IDs of the phases that the runbook has logged, oldest first. The log can be incomplete. */
  readonly applied: readonly string[];
  /** The IDs of the phases whose patch has the current content of each file. */
  readonly matches: { readonly [Name in Subject]?: readonly string[] };
  /** The verification of the worker-on step reads this plan. */
  readonly hasWorkerOffPlan: boolean;
  /** Of `prepare` and the phases that add to the rebuild root or delete it, those whose plan passed its check. */
  readonly checked?: readonly string[];
  /** The addresses of deleted resources without which Terraform cannot update the ECS service. */
  readonly deleted?: readonly string[];
}

export interface Configured {
  /** The phase that wrote the file. */
  readonly phase: string | undefined;
  /** The last phase in the log that replaces the file. */
  readonly logged: string | undefined;
}

export function listPatchedFiles(migration: Migration): Record<Subject, PatchedFile> {
  const { domain, host } = migration;
  const { prepareFile, workerFile } = getAdoptedNames(migration);
  return {
    prepare: { root: 'adopted', name: prepareFile, phases: /^prepare/ },
    dns: {
      root: 'adopted',
      name: getDomainFile(domain?.record.name ?? host),
      phases: /^(convert|cutover|switch)/,
    },
    appRunner: { root: 'adopted', name: workerFile, phases: /^worker-off/ },
    service: { root: 'rebuild', name: 'service.tf', phases: /^(rebuild|worker-on|hand-over)/ },
  };
}

/** The file decides. The log chooses between equal patches, and stands in for an unknown file. */
export function findConfigured(
  migration: Migration,
  { applied, matches }: Progress,
  subject: Subject,
): Configured {
  const { phases } = listPatchedFiles(migration)[subject];
  const logged = applied.findLast((id) => phases.test(id));
  const candidates = matches[subject] ?? [];
  if (candidates.length === 0 || candidates.some((id) => id === logged))
    return { phase: logged, logged };
  const rollback = candidates.find((id) => id.endsWith('-rollback'));
  return { phase: rollback ?? candidates[0], logged };
}

/** Such an apply can have left resources that the account does not show to `status`. */
export function isInterrupted({ checked = [], applied }: Progress, id: string): boolean {
  return checked.includes(id) && applied.lastIndexOf(id) < applied.lastIndexOf('cert-request');
}
