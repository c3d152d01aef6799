// A project whose stacks each have a bucket, a table and a task that uses them with boto3.

import assert from 'node:assert/strict';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../support/root.ts';
import { buildTemplate, type Cli, createCli, KEEP_RUNNING } from './docker-cli.ts';
import { addTaskRole } from './restarts.ts';

const CLIENT = readFileSync(join(ROOT, 'test/docker/store-client.py'), 'utf8');

export const RECORD_KINDS = [...CLIENT.matchAll(/^ {4}"(\w+)": /gm)].map(([, kind = '']) => kind);
export const POLICIES = ['Delete', 'Retain', 'RetainExceptOnCreate'] as const;

export interface StoreVersion {
  readonly policy?: (typeof POLICIES)[number];
  readonly replacePolicy?: 'Delete' | 'Retain';
  /** Part of both names, so another one replaces both resources. */
  readonly generation?: number;
  readonly keyName?: string;
  readonly hasIndex?: boolean;
  readonly lacksStores?: boolean;
}

function buildStack(stack: string, version: StoreVersion): string {
  const { policy = 'Delete', replacePolicy = 'Delete', generation = 1, keyName = 'id' } = version;
  const { hasIndex, lacksStores } = version;
  const [bucket, table] = [`${stack}-files-${generation}`, `${stack}-items-${generation}`];
  const policies = `DeletionPolicy: ${policy}, UpdateReplacePolicy: ${replacePolicy}`;
  const toKey = (name: string) => `KeySchema: [{ AttributeName: ${name}, KeyType: HASH }]`;
  const attributes = [keyName, ...(hasIndex ? ['author'] : [])].map(
    (name) => `{ AttributeName: ${name}, AttributeType: S }`,
  );
  const index = `GlobalSecondaryIndexes: [{ IndexName: by-author, ${toKey('author')}, Projection: { ProjectionType: ALL } }],`;
  const stores = `
  Files: { Type: AWS::S3::Bucket, ${policies}, Properties: { BucketName: ${bucket} } }
  Items: { Type: AWS::DynamoDB::Table, ${policies}, Properties: { ${hasIndex ? index : ''}
    TableName: ${table}, BillingMode: PAY_PER_REQUEST, AttributeDefinitions: [${attributes}], ${toKey(keyName)} } }`;
  const variables =
    'Environment: [{ Name: BUCKET, Value: !Ref Files }, { Name: TABLE, Value: !Ref Items }], ';
  const template = buildTemplate('registry.invalid/debian-servers:12', {
    container: `${lacksStores ? '' : variables}Command: [sh, -c, "${KEEP_RUNNING}"]`,
    resources: lacksStores ? '' : stores,
  });
  return addTaskRole(template)
    .replace("Cpu: '256'", "Cpu: '1024'")
    .replace("Memory: '512'", "Memory: '2048'");
}

export async function succeed(cli: Cli, args: string, input = '') {
  const { child, ended } = cli.begin(args);
  child.stdin?.end(input);
  const output = await ended;
  assert.equal(output.code, 0, `${args}\n${output.stdout}${output.stderr}`);
  return output;
}

export function openStoreProject(folder: string) {
  mkdirSync(folder, { recursive: true });
  const cli = createCli(folder, false);
  const python = async (stack: string, code: string) =>
    (await succeed(cli, `exec ${stack}/Web -- python3 -`, `${CLIENT}\n${code}`)).stdout;
  return {
    cli,
    python,
    /** Returns all that the command printed. */
    async run(args: string) {
      const { stdout, stderr } = await succeed(cli, args);
      return stdout + stderr;
    },
    async deploy(stack: string, version: StoreVersion = {}, options = '') {
      cli.write(`${stack}.yml`, buildStack(stack, version));
      const args = `deploy ${stack}.yml --runtime docker ${options}`.trim();
      const { stdout, stderr } = await succeed(cli, args);
      return stdout + stderr;
    },
    /** Runs `code`, and then describes each record by its key. */
    read: async (stack: string, code = ''): Promise<Record<string, string>> =>
      JSON.parse(await python(stack, `${code}\nread()`)),
  };
}

export function listRestoreCommands(printed: string): string[] {
  return [...printed.matchAll(/overcast-cfn\S* (restore-data [\w-]+)/g)].map(([, one = '']) => one);
}
