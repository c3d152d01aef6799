// Says what a variable of an environment file is. Withholding, masking and suggested settings all read this answer.

import { toWords } from '../../base/common/index.ts';
import { listHosts } from './hosts.ts';
import { listSecretParts } from './secret-parts.ts';

/** A variable with none of these is a setting. */
export interface VariableClass {
  /** Not empty for an address: the machines that it names, apart from the container's own. */
  readonly hosts: readonly string[];
  /** Whether it gives a program credentials for AWS, or sends its calls elsewhere. */
  readonly isAwsLogin: boolean;
  /** Not empty for a secret: its value, and the parts that a program can take from it. */
  readonly secrets: readonly string[];
}

const AWS_SETTING =
  /^AWS_((DEFAULT_)?PROFILE|ROLE_ARN|WEB_IDENTITY|CONTAINER_|BEARER_TOKEN|ENDPOINT_URL)|SECRET_?ACCESS_?KEY|ACCESS_?KEY_?ID/;
const AWS_KEY =
  /(^|_)(AWS|AMAZON|S_?3|SES|SQS|SNS|DYNAMO_?DB)_(\w+_)?(SECRET|(ACCESS|SECRET)?KEY(_?ID)?|(SESSION|SECURITY)_?TOKEN)$/;
/** The keys and secrets of AWS services that sign no request. */
const OTHER_KEY = /(^|_)(KMS|OBJECT|PARTITION|SORT|HASH|PRIMARY|ENCRYPTION|CLIENT|PUBLIC|WEBHOOK)_/;
const ACCESS_KEY = /\bA[KS]IA[A-Z\d]{16}\b/;

export function classifyVariable(name: string, value: string): VariableClass {
  const words = toWords(name);
  const text = value.trim().replace(/^(["'])(.*)\1$/, '$2');
  const isAwsKey = AWS_KEY.test(words) && !OTHER_KEY.test(words);
  return {
    hosts: listHosts(words, text),
    isAwsLogin: isAwsKey || AWS_SETTING.test(words) || ACCESS_KEY.test(text),
    secrets: listSecretParts(name, value),
  };
}
