/** Applies the printed CDK code to apps, which must then compile, synthesize and stabilize. */

import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { grantCalls } from '../../src/analysis/cdk-advice/call-grants.ts';
import { ChangeWriter } from '../../src/analysis/cdk-advice/change-writer.ts';
import { CONNECTABLE_CLASSES } from '../../src/analysis/cdk-advice/construct-members.ts';
import { findGrantable } from '../../src/analysis/cdk-advice/edits.ts';
import { ConstructTree } from '../../src/analysis/cdk-advice/index.ts';
import { VERIFIED_RECIPES } from '../../src/analysis/cdk-advice/recipes.ts';
import { createWorkspace } from '../../src/deploy/workspace/workspace.ts';
import { runDeploy } from '../../src/features/stacks/deploy.ts';
import { readConstructClasses } from '../../src/input/assembly/index.ts';
import { formatFix, omitRepeatedCode } from '../../src/output/render/fix-text.ts';
import type { FindingResult } from '../../src/output/result/index.ts';
import { create, type Language, type PastedChange, writeStatements } from './app-source.ts';
import { GENERATED_CONSTRUCTS, MISTAKES, type Mistake, SERVER } from './mistakes.ts';
import { type App, type Synthesize, startToolchain, type Toolchain } from './toolchains.ts';

async function deploy(target: string, { behavior }: Mistake) {
  const scenario = join(target, '../scenario.json');
  if (behavior) writeFileSync(scenario, JSON.stringify({ images: { 'acme/web': behavior } }));
  const request = { target, runtime: 'simulation', timing: 'aws' } as const;
  return (await runDeploy(createWorkspace(), { ...request, ...(behavior && { scenario }) })).result;
}

/** Takes the code from the printed lines, so that their layout is tested too. */
function copyChanges(findings: readonly FindingResult[]) {
  return omitRepeatedCode(findings).flatMap((finding) =>
    (finding.cdkFix ?? [])
      .filter(({ code }) => code !== undefined)
      .map((change) => {
        const lines = formatFix({ ...finding, cdkFix: [change] })?.lines ?? [];
        return { ...change, code: `${lines.join('\n')}\n` };
      }),
  );
}

function writeApp(language: Language, mistake: Mistake, changes: readonly PastedChange[] = []) {
  const statements = writeStatements(language, mistake.steps, changes);
  return { statements, dockerfile: mistake.dockerfile ?? SERVER };
}

/** Returns statements that make the path of each construct an output, as a fix would reach it. */
function writeReferences(language: Language, assembly: string) {
  const file = join(assembly, 'Shop.template.json');
  const stack = { stackName: 'Shop', body: readTemplate(assembly), paths: new Map() };
  const tree = new ConstructTree([stack], readConstructClasses(file), language);
  // The subnets of a VPC are all reached in the same way.
  const owners = tree.resources.map(findGrantable).filter((path) => !/Subnet\d\/[^S]/.test(path));
  const paths = [...new Set(owners)];
  const statements = paths.map((path, index) => {
    const writer = new ChangeWriter(tree);
    const code = `new cdk.CfnOutput(shop, 'Path${index}', { value: ${writer.refer(path)}.node.path })`;
    return String(writer.toStatement('', code, '').code);
  });
  return { paths, statements };
}

/** A resource, its props, the props of its `Cfn` construct, and an action for each way to grant it. */
const GRANTED = [
  ['cognito.UserPool', '', '', 'cognito-idp:ListUsers'],
  ['dynamodb.Table', '', undefined, 'dynamodb:GetItem dynamodb:PutItem dynamodb:UpdateTable'],
  ['kinesis.Stream', '', '', 'kinesis:PutRecord'],
  ['kms.Key', '', '', 'kms:Decrypt'],
  [
    's3.Bucket',
    '',
    '',
    's3:GetObject s3:PutObject s3:PutObjectAcl s3:DeleteObject s3:PutBucketCORS',
  ],
  [
    'secretsmanager.Secret',
    '',
    '',
    'secretsmanager:GetSecretValue secretsmanager:UpdateSecret secretsmanager:TagResource',
  ],
  ['sns.Topic', '', '', 'sns:Publish sns:Subscribe'],
  ['sqs.Queue', '', '', 'sqs:ReceiveMessage sqs:SendMessage sqs:PurgeQueue sqs:TagQueue'],
  [
    'ssm.StringParameter',
    "stringValue: 'x'",
    "type: 'String', value: 'x'",
    'ssm:GetParameter ssm:PutParameter ssm:DeleteParameter',
  ],
].flatMap(([type, props, lowProps, actions], at) =>
  [
    create(`cdk.aws_${type}`, `High${at}`, props),
    ...(lowProps === undefined
      ? []
      : [create(`cdk.aws_${type.replace(/\.(String)?/, '.Cfn')}`, `Low${at}`, lowProps)]),
  ].map((step) => ({ step, actions: actions.split(' ') })),
);

function writeGranted(language: Language) {
  const key =
    language === 'python'
      ? 'partition_key={"name": "id", "type": TYPE}'
      : "partitionKey: { name: 'id', type: TYPE }";
  const table = {
    kind: 'properties',
    constructPath: 'Shop/High1',
    code: key.replace('TYPE', 'cdk.aws_dynamodb.AttributeType.STRING'),
  };
  return writeStatements(
    language,
    [
      create('iam.Role', 'Caller', 'assumedBy: new iam.AccountRootPrincipal()'),
      ...GRANTED.map(({ step }) => step),
    ],
    [table],
  );
}

function writeGrants(language: Language, assembly: string) {
  const stack = { stackName: 'Shop', body: readTemplate(assembly), paths: new Map() };
  const tree = new ConstructTree(
    [stack],
    readConstructClasses(join(assembly, 'Shop.template.json')),
    language,
  );
  const find = (path: string) => tree.resources.find(({ owner }) => owner === path).logicalId;
  const grants = GRANTED.flatMap(({ step, actions }) =>
    actions.map((action) => ({ action, resource: find(step.path) })),
  );
  const changes = grantCalls(tree, stack, { role: find('Shop/Caller'), grants });
  assert.equal(changes.length, grants.length);
  return changes.map(({ code }) => code);
}

function readTemplate(assembly: string) {
  return JSON.parse(readFileSync(join(assembly, 'Shop.template.json'), 'utf8'));
}

const toApp = (statements: readonly string[]): App => ({ statements, dockerfile: SERVER });

const TYPE_CHECKS = {
  connectable: toApp(
    CONNECTABLE_CLASSES.map((name) => `(one: cdk.${name}): ec2.IConnectable => one;`),
  ),
  mistyped: toApp(["shop.node.findChild('Network').vpcCidrBlock;"]),
};

for (const language of ['typescript', 'python'] as const) {
  describe(`CDK fixes in ${language}`, () => {
    const mistakes = Object.entries(MISTAKES);
    const generated = writeStatements(language, GENERATED_CONSTRUCTS, []);
    const fixedApps = new Map<string, App>();
    const recipes = new Map<string, readonly (string | undefined)[]>();
    const proven = new Set<string | undefined>();
    let toolchain: Toolchain;
    let synthesize: Synthesize;
    let references: ReturnType<typeof writeReferences>;

    before(() => {
      toolchain = startToolchain(language);
    });
    after(() => toolchain.close());

    describe('before the fix', () => {
      before(() => {
        const apps = mistakes.map(([name, mistake]) => [name, writeApp(language, mistake)]);
        const all = {
          ...Object.fromEntries(apps),
          generated: toApp(generated),
          granted: toApp(writeGranted(language)),
          ...TYPE_CHECKS,
        };
        synthesize = toolchain.compile(all);
      });

      for (const [name, mistake] of mistakes) {
        test(`${name} gets code of a verified kind`, async () => {
          const { diagnosis } = await deploy(await synthesize(name), mistake);
          const problems = diagnosis.filter(({ severity }) => severity !== 'note');
          const changes = copyChanges(problems);
          assert.ok(changes.length > 0, JSON.stringify(problems, null, 1));
          fixedApps.set(name, writeApp(language, mistake, changes));
          recipes.set(
            name,
            changes.map(({ recipe }) => recipe),
          );
          assert.deepEqual(
            changes.filter(({ recipeVerified }) => !recipeVerified),
            [],
          );
        });
      }

      test('each construct that the CDK creates has an expression', async () => {
        references = writeReferences(language, await synthesize('generated'));
        fixedApps.set('generated', toApp([...generated, ...references.statements]));
        assert.match(references.statements.join('\n'), /\bweb\.cluster\.vpc\.node\.path/);
      });

      test('each denied call gets a grant', async () => {
        const grants = writeGrants(language, await synthesize('granted'));
        fixedApps.set('granted', toApp([...writeGranted(language), ...grants]));
      });

      if (language === 'typescript') {
        test('each class that stands for its security group has connections', () =>
          assert.doesNotReject(synthesize('connectable')));

        test('an app with a type error is rejected', () =>
          assert.rejects(synthesize('mistyped'), /TS2339/));
      }
    });

    describe('after the fix', () => {
      before(() => {
        synthesize = toolchain.compile(Object.fromEntries(fixedApps));
      });

      for (const [name, mistake] of mistakes) {
        test(`the code for ${name} compiles and stabilizes the app`, async () => {
          const { verdict, diagnosis } = await deploy(await synthesize(name), mistake);
          const remaining = diagnosis.filter(({ severity }) => severity !== 'note');
          assert.deepEqual([verdict, remaining.map(({ title }) => title)], ['stable', []]);
          for (const recipe of recipes.get(name) ?? []) proven.add(recipe);
        });
      }

      test('each grant uses only members that the library has', () =>
        assert.doesNotReject(synthesize('granted')));

      test('the verified kinds are those whose code stabilized an app', () => {
        assert.deepEqual([...proven].sort(), [...VERIFIED_RECIPES].sort());
      });

      test('each expression returns its construct from a variable of the app', async () => {
        const { Outputs } = readTemplate(await synthesize('generated'));
        // A database exposes its secret through the attachment.
        const detach = (path: string) => path.replace(/\/Attachment$/, '');
        assert.deepEqual(
          references.paths.map((_, index) => detach(Outputs[`Path${index}`].Value)),
          references.paths.map(detach),
        );
      });
    });
  });
}
