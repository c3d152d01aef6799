import type { FindingResult } from '../result/index.ts';

/** Says how to suppress the first of the warnings that points to a resource of its own stack. */
export function describeSuppression(
  findings: readonly FindingResult[],
): { readonly lead: string; readonly code: string } | undefined {
  for (const { severity, code, where, locatedIn, constructPath, appSource } of findings) {
    const [section, logicalId] = where?.path.split('/') ?? [];
    if (severity !== 'warning' || code === 'SUPPRESSION-INVALID') continue;
    if (section !== 'Resources' || logicalId === undefined || locatedIn !== undefined) continue;
    if (constructPath === undefined) {
      const lead = `To accept ${code}, add to the Metadata of ${logicalId}:`;
      return { lead, code: `"overcast-cfn": { "ignore": ["${code}"] }` };
    }
    return {
      lead: `To accept ${code}, call on the CfnResource ${constructPath}:`,
      code: appSource?.file.endsWith('.py')
        ? `add_metadata("overcast-cfn", {"ignore": ["${code}"]})`
        : `addMetadata('overcast-cfn', { ignore: ['${code}'] })`,
    };
  }
  return undefined;
}
