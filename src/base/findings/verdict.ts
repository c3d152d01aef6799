/** All verdicts, from worst to best. */
export const VERDICTS = [
  'invalid',
  'failed',
  'would-hang',
  'reverted',
  'undetermined',
  'stable',
] as const;
export type Verdict = (typeof VERDICTS)[number];
