// What a client and its model learn about each tool.

import * as z from 'zod';

const TEXT_LENGTH_MAX = 2_000_000;
/** Linux accepts no longer path, and CloudFormation no longer parameter value. */
const VALUE_LENGTH_MAX = 4096;

const word = z
  .string()
  .min(1)
  .max(VALUE_LENGTH_MAX)
  .refine((text) => !/\p{Cc}/u.test(text), 'Remove the control characters');
/** A model often writes a number or a Boolean without quotes. */
const values = z.record(
  word,
  z.union([z.string().max(VALUE_LENGTH_MAX), z.number(), z.boolean()]).transform(String),
);
const verbose = z
  .boolean()
  .describe('Also returns what the result lists as not shown, as with --verbose. It can be long');
const READ_ONLY = { readOnlyHint: true, openWorldHint: false };

const CHECK_INPUT = z
  .strictObject({
    directory: word.describe(
      'The directory, template or cloud assembly (cdk.out) to check, relative to the project. Default: the whole project',
    ),
    base: word
      .refine((name) => !name.startsWith('-'), 'Specify a branch, tag or commit, not an option')
      .describe(
        'A Git revision that stands for what is deployed, such as HEAD or origin/main... (the merge base). The files are checked as an update of it, which also finds data loss and downtime',
      ),
    onlyNew: z
      .boolean()
      .describe(
        'With base, fails only on findings that the base does not have, as in a pull request',
      ),
    failOn: z
      .enum(['error', 'warning'])
      .describe('With "warning", a warning such as DATA-LOSS also fails the check'),
    allEnvironments: z
      .boolean()
      .describe(
        'Checks every environment. Default: one, and with base all that the change affects',
      ),
    environment: word.describe(
      'An environment of overcast-cfn.yml or of the parameter files, such as staging',
    ),
    parameters: values.describe(
      'Parameter values by name, as with --parameter-overrides. Missing ones get placeholders',
    ),
    context: values.describe('Context values for CDK apps by key, as with -c'),
    region: word.describe('The AWS Region to simulate, such as eu-west-1'),
    account: word.describe('The 12-digit account ID to simulate'),
    scenario: word.describe(
      'A scenario file that describes images and existing resources, relative to the project',
    ),
    verbose,
  })
  .partial();

export function defineCheck(runsApps: boolean) {
  return {
    title: 'Check CloudFormation and CDK stacks',
    description: [
      "Finds the project's CloudFormation templates, SAM templates and CDK apps, simulates their deployment, and reports whether each stack and ECS service stabilizes.",
      'Returns the verdict first, then the findings with their locations and fixes, and the assumptions that decide the verdict. If the first line says whether the check passes, that decides. Otherwise, only STABLE is a success. Warnings still need attention. UNDETERMINED is inconclusive: report it instead of changing the stack.',
      'Call it without arguments first. To judge your uncommitted changes, pass base "HEAD", onlyNew true and failOn "warning".',
      'It changes no file, reads no AWS account, starts no container, and reads templates and settings only inside the project.',
      runsApps
        ? 'Like "overcast-cfn check", it runs the "app" command of each cdk.json, also in the base. That is the project\'s own code, which runs without a sandbox.'
        : 'It runs no program of the project, and reads a CDK app from its existing assembly. After you change the app, run "cdk synth" first. A base needs a committed assembly.',
    ].join('\n'),
    inputSchema: CHECK_INPUT,
    // A client can skip its confirmation for a read-only tool, but a CDK app can do anything.
    annotations: runsApps
      ? { readOnlyHint: false, destructiveHint: false, openWorldHint: true }
      : READ_ONLY,
  };
}

export const EXPLAIN_EVIDENCE = {
  title: 'Explain a failed deployment from its output',
  description: [
    'Explains why a CloudFormation stack or ECS service failed or hangs on AWS, from text that you already have.',
    'It reads the output of cdk deploy or sam deploy, a CI log, stack events, service events, a stop reason, and the output of "aws cloudformation describe-stack-events", "aws ecs describe-services" and "aws ecs describe-tasks". Stopped tasks are the most useful.',
    'It also checks the template, and says whether the text confirms each fault. Returns the verdict first, then the cause, or the command that finds it. It masks the secrets that it recognizes, changes no file, runs no program and reads no AWS account.',
  ].join('\n'),
  inputSchema: z.strictObject({
    text: z
      .string()
      .max(TEXT_LENGTH_MAX)
      .describe('The unchanged output. Join the outputs of several commands with line breaks'),
    template: word
      .describe(
        'The deployed template, cloud assembly or directory, relative to the project. Default: the matching stack of the project',
      )
      .optional(),
    parameters: values.describe("Values of the template's parameters by name").optional(),
    stackName: word.describe('The stack to explain, if the text has several').optional(),
    verbose: verbose.optional(),
  }),
  annotations: READ_ONLY,
};

export const EXPLAIN_FINDING = {
  title: 'Explain a finding code',
  description:
    'Returns what a finding code means, its usual causes and how to correct it. Use it if the hint of a finding is not enough.',
  inputSchema: z.strictObject({
    code: word.describe('A code from the result of another tool, such as TARGET-UNHEALTHY'),
  }),
  annotations: READ_ONLY,
};
