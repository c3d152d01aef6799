import { listPipelineTokens } from '../../../base/common/index.ts';
import type { ParameterDeclaration } from '../parameters/declarations.ts';

/** Words and runs of letters that ask the reader for a value, as in `vpc-xxxx` or `your-bucket`. */
const PROMPT = /x{4}|(^|[^a-z])(xxx|your|enter|insert|dummy|todo|tbd|fixme)([^a-z]|$)|\.{3}/i;
const EC2_ID_TYPE = /^AWS::EC2::\w+::Id$/;
const EC2_IDS = /^(\s*[a-z]+-[\da-f]{8,17}\s*(,|$))+$/;

/** Whether a default is evidently not meant to be deployed, so that the user must override it. */
export function isStandInDefault(written: string, { kind }: ParameterDeclaration): boolean {
  if (written === '' || listPipelineTokens(written).length > 0) return true;
  // The name of an SSM parameter is meant as it is written, whatever the type.
  if (kind.fromSsm || (EC2_ID_TYPE.test(kind.element) && written.startsWith('/'))) return false;
  return PROMPT.test(written) || (EC2_ID_TYPE.test(kind.element) && !EC2_IDS.test(written));
}
