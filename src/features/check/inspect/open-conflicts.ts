import type { FindingSource } from './source.ts';
/** Reports the conflicts between stacks that depend on how the project is deployed. */
export const reportOpenConflicts: FindingSource = ({ all }) =>
  all.flatMap(({ parts }) =>
    parts.flatMap((subject) =>
      subject.conflicts
        ? { subject, findings: subject.conflicts, belongsToChange: true as const }
        : [],
    ),
  );
