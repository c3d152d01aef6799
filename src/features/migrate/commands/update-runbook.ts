/** `migrate update-runbook`: gives a directory of an earlier release the current steps. */
import { dirname } from 'node:path';
import { formatRunbook, type MigrationReport } from '../index.ts';
import { readDocument } from './documents.ts';
import { writeGeneratedFiles } from './write-files.ts';

/** Rewrites the runbook and its functions. The manifest, the patches and the roots stay. */
export function runUpdateRunbook({ manifest }: { readonly manifest: string }): MigrationReport {
  const directory = dirname(manifest);
  const { migration, staged } = readDocument(manifest, 'rebuild');
  const files = formatRunbook(migration, directory, staged['alb-created']?.dnsName);
  const edited = writeGeneratedFiles(
    directory,
    files.map((file) => ({ ...file, isPrivate: true })),
  );
  const hint = 'Rename the file to keep your changes, and run this command again.';
  const paths = edited.length > 0 ? [] : files.map(({ name }) => `${directory}/${name}`);
  return {
    blockers: edited.map((blocker) => ({ ...blocker, hint })),
    summary: paths.map((path) => `Wrote ${path}`),
    details: { files: paths },
  };
}
