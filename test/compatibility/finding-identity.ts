// The checks whose findings are recorded with each release, and what must stay the same in them.

import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ResultDocument } from '../../src/index.ts';
import { commitProject } from '../integration/check/sample-repository.ts';
import { FIXTURES } from './state-fixtures.ts';

export const SARIF_FILE = 'findings.sarif';

/** The arguments of each check, by the name of its recording. */
export const FINDING_CHECKS = {
  plain: 'check',
  'all-environments': 'check --all-environments',
  base: 'check --base HEAD',
  'only-new': 'check --base HEAD --only-new --fail-on warning --ignore DATA-LOSS',
};

/** What a release reported for one check. */
export interface RecordedCheck {
  readonly args: string;
  readonly exitCode: number | null;
  readonly alerts: readonly string[];
  readonly result: ResultDocument;
}

interface SarifResult {
  readonly ruleId: string;
  readonly partialFingerprints: object;
}

/** Commits the base of the sample pull request, and leaves its change in the work tree. */
export function writePullRequest(directory: string): void {
  cpSync(join(FIXTURES, 'pull-request/base'), directory, { recursive: true });
  commitProject(directory);
  cpSync(join(FIXTURES, 'pull-request/change'), directory, { recursive: true });
}

/** Lists what code scanning identifies each alert by: its rule and fingerprints. */
export function readAlerts(directory: string): string[] {
  const results: SarifResult[] = JSON.parse(readFileSync(join(directory, SARIF_FILE), 'utf8'))
    .runs[0].results;
  return results.flatMap(({ ruleId, partialFingerprints }) =>
    Object.entries(partialFingerprints).map(([key, value]) => `${ruleId} ${key}=${value}`),
  );
}

/** Lists the fields of each finding that a script can match on. Wording can change. */
export function listFindings({ diagnosis, suppressed = [] }: ResultDocument): string[] {
  return [
    ...diagnosis.map(
      ({ code, stackName, logicalId, introduced, severity, environments, where }) => [
        [code, stackName, logicalId, introduced, severity, environments],
        [where?.file, where?.line, where?.path],
      ],
    ),
    ...suppressed.map(({ code, stackName, logicalId, introduced }) => [
      code,
      stackName,
      logicalId,
      introduced,
    ]),
  ].map((fields) => JSON.stringify(fields));
}

/** Lists the path and type of each value, without positions in lists. A better fix can have other fields. */
export function listFields(value: unknown, path = ''): string[] {
  if (value === null || path.endsWith('.fix')) return [path];
  if (Array.isArray(value)) return [path, ...value.flatMap((one) => listFields(one, `${path}[]`))];
  if (typeof value !== 'object') return [path, `${path}: ${typeof value}`];
  return [
    path,
    ...Object.entries(value).flatMap(([key, one]) => listFields(one, `${path}.${key}`)),
  ];
}
