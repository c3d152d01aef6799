/** The mistakes behind a start error that its own words do not suggest. A simulation finds each in the template. */

import type { Message } from './message.ts';

export const START_TRAPS: readonly Message[] = [
  {
    // https://docs.aws.amazon.com/secretsmanager/latest/userguide/troubleshoot.html#ARN_secretnamehyphen
    pattern:
      /:secret:[\w/+=.@-]*-(?:[A-Za-z][a-z]{3}(?:[a-z][a-z\d]|\d\d)|[A-Z]{6}|\d{6})(?![\w/+=@-])/,
    hint: "The ARN may be partial, and is then ambiguous: Secrets Manager takes a name's last hyphen and six characters for the random suffix, and finds no secret. Set ValueFrom to the complete ARN (Secret.fromSecretCompleteArn in the CDK).",
  },
  {
    pattern: /GetSecretValue on resource: \S+:secret:[\w/+=.@-]+(?<!-[A-Za-z\d]{6}|\.)(?= )/,
    hint: "The ARN lacks the random suffix of a secret. AWS also denies the call if no secret has that name, so check the name, and use the secret's complete ARN.",
  },
  {
    pattern: /:parameter\/\//,
    hint: 'The name in the parameter ARN starts with two slashes. Remove one of them.',
  },
  {
    pattern: /invalid (?:ssm )?parameters: (?!\/|arn:)\w/,
    hint: 'ECS reads a plain name in ValueFrom as an SSM parameter. If it is a secret of Secrets Manager, reference it by its ARN.',
  },
  {
    pattern: /json key dbname\b/,
    hint: 'The secret of a database has this key only if the database has a name. Naming an existing database replaces it, so pass the name in an environment variable.',
  },
  {
    pattern: /log group does not exist/i,
    hint: 'If the log group exists, check that awslogs-region is its Region.',
  },
];
