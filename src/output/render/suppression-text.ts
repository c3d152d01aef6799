import type { FindingResult } from '../result/index.ts';

/** Says how to suppress the first of the warnings that is about a resource. */
export function describeSuppression(findings: readonly FindingResult[]): string | undefined {
  const warning = findings.find(
    ({ severity, logicalId, code }) =>
      severity === 'warning' && logicalId !== null && code !== 'SUPPRESSION-INVALID',
  );
  if (warning === undefined) return undefined;
  const { code, logicalId, constructPath, appSource } = warning;
  if (constructPath === undefined)
    return `To accept ${code}, add to ${logicalId}: Metadata: {"overcast-cfn": {"ignore": ["${code}"]}}`;
  const call = appSource?.file.endsWith('.py')
    ? `add_metadata("overcast-cfn", {"ignore": ["${code}"]})`
    : `addMetadata('overcast-cfn', { ignore: ['${code}'] })`;
  return `To accept ${code}, call on the CfnResource ${constructPath}: ${call}`;
}
