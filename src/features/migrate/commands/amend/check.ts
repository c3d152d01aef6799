import { dirname } from 'node:path';
import type { AdoptionManifest, Blocker, RebuildManifest } from '../../index.ts';
import type { LiveAccess } from '../account.ts';
import { readHistory } from './history.ts';

/** The phases that rely on the decisions. `convert` moves nothing, and must follow its batch. */
const LATER_PHASES = /^(new-host|start|cutover-\d|switch|taskdef-on|worker-o(n|ff)|hand-over)$/;

/** Holds the migration, but never its rollback, until an amendment is applied. */
export async function checkAmendment(
  request: LiveAccess & { readonly manifest: string },
  manifest: AdoptionManifest | RebuildManifest,
  phaseId: string,
): Promise<readonly Blocker[]> {
  if (manifest.kind !== 'rebuild' || !manifest.migration.amendment) return [];
  const { decisions } = manifest.migration.amendment;
  const directory = dirname(request.manifest);
  if (phaseId === 'amend') {
    const { checkDependents } = await import('./dependents.ts');
    return checkDependents(request, directory, manifest, decisions);
  }
  if (!LATER_PHASES.test(phaseId) || !readHistory(directory, manifest).isPending) return [];
  return [
    {
      key: 'amendment_pending',
      message: `The resources do not have the changed decisions yet: ${decisions.join(', ')}.`,
      hint: 'Run the amend step of the runbook first.',
    },
  ];
}
