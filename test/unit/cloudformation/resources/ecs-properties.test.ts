import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { brotliDecompressSync } from 'node:zlib';
import type { JsonObject } from '../../../../src/base/common/index.ts';
import { findPackageRoot, readDataFile } from '../../../../src/base/data/index.ts';
import { describeUnsimulatedProperties } from '../../../../src/cloudformation/resources/index.ts';

interface Schema {
  $ref?: string;
  items?: Schema;
  anyOf?: Schema[];
  oneOf?: Schema[];
  properties?: Record<string, Schema>;
  definitions?: Record<string, Schema>;
}

const root = findPackageRoot();
const { assumptions, types } = readDataFile<{
  assumptions: Record<string, string>;
  types: Record<string, Record<string, string>>;
}>('ecs-properties.json');
const rows = Object.entries(types).flatMap(([type, paths]) =>
  Object.entries(paths).map(([path, status]) => ({ name: `${type} ${path}`, path, status })),
);

function getMembers(schema: Schema, definitions: Schema['definitions']): Record<string, Schema> {
  const inner = schema.items ?? definitions?.[schema.$ref?.split('/').at(-1) ?? ''];
  const parts = [inner ?? [], schema.anyOf ?? [], schema.oneOf ?? []].flat();
  return Object.assign({}, schema.properties, ...parts.map((one) => getMembers(one, definitions)));
}

function listSchemaProperties(): string[] {
  const snapshot: { typeName: string; schema: Schema; readOnly: string[] }[] = JSON.parse(
    brotliDecompressSync(readFileSync(join(root, 'data/schema-snapshot.json.br'))).toString(),
  );
  return snapshot
    .filter(({ typeName }) => typeName.startsWith('AWS::ECS::'))
    .flatMap(({ typeName, schema, readOnly }) => {
      const list = (node: Schema, path: string[]): string[] => {
        if (readOnly.includes(path.join('.'))) return [];
        const members = Object.entries(getMembers(node, schema.definitions));
        if (members.length === 0) return [`${typeName} ${path.join('.')}`];
        return members.flatMap(([name, member]) => list(member, [...path, name]));
      };
      return list(schema, []);
    });
}

test('data/ecs-properties.json classifies exactly the properties of the ECS schemas', () => {
  const inSchemas = listSchemaProperties();
  const inTable = rows.map(({ name }) => name);
  assert.deepEqual(
    {
      unclassified: inSchemas.filter((name) => !inTable.includes(name)),
      removed: inTable.filter((name) => !inSchemas.includes(name)),
    },
    { unclassified: [], removed: [] },
  );
});

test('every property has a known class, and every assumption is used', () => {
  const classes = Object.keys(assumptions).map((name) => `not simulated: ${name}`);
  assert.deepEqual(
    new Set(rows.map(({ status }) => status)),
    new Set(['simulated', 'irrelevant', ...classes]),
  );
});

test('the simulator mentions every name in the path of a simulated property', () => {
  const source = ['aws', 'cloudformation/resources/ecs', 'runtime']
    .map((directory) => join(root, 'src', directory))
    .flatMap((directory) =>
      readdirSync(directory, { recursive: true, encoding: 'utf8' })
        .filter((file) => file.endsWith('.ts'))
        .map((file) => readFileSync(join(directory, file), 'utf8')),
    )
    .join('\n')
    .replace(/^\s*(\/\/|\/?\*).*$/gm, '');
  const words = new Set(source.toLowerCase().match(/\w+/g));
  const isMentioned = (name: string) => words.has(name.toLowerCase());
  const unread = rows.filter(
    ({ path, status }) => status === 'simulated' && !path.split('.').every(isMentioned),
  );
  assert.deepEqual(
    unread.map(({ name }) => name),
    [],
  );
});

test('properties with one assumption are named together, and empty ones are not named', () => {
  const describe = (DockerVolumeConfiguration: JsonObject, CredentialSpecs: string[]) =>
    describeUnsimulatedProperties('AWS::ECS::TaskDefinition', {
      ContainerDefinitions: [{ Name: 'first' }, { Name: 'second', CredentialSpecs }],
      Volumes: [{ Name: 'data', DockerVolumeConfiguration }],
    });
  assert.deepEqual(describe({ Autoprovision: false, DriverOpts: {} }, []), []);
  assert.deepEqual(describe({ Autoprovision: true, Driver: 'nfs' }, ['credentialspec:file']), [
    'ContainerDefinitions.CredentialSpecs is not simulated; the credential spec is assumed to be readable and valid',
    'Autoprovision and Driver of Volumes.DockerVolumeConfiguration are not simulated; the volume is assumed to be attached and mounted',
  ]);
});
