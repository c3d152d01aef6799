import assert from 'node:assert/strict';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { test } from 'node:test';
import type * as CdkSchema from '@aws-cdk/cloud-assembly-schema';
import { openAssembly } from '../../../../src/input/assembly/index.ts';
import { createFolder } from './support.ts';

test('reads an assembly written and validated by the CDK schema package', (t) => {
  // The package is CommonJS and must not be bundled with the tests.
  const { ArtifactType, ContextProvider, FileAssetPackaging, Manifest }: typeof CdkSchema =
    createRequire(import.meta.url)('@aws-cdk/cloud-assembly-schema');
  const folder = createFolder(t, { 'Web.json': {}, 'stage/Db.json': {} });
  const version = Manifest.version();
  Manifest.saveAssetManifest(
    {
      version,
      files: {
        f1: {
          source: { path: 'asset.f1', packaging: FileAssetPackaging.ZIP_DIRECTORY },
          destinations: { main: { bucketName: 'assets', objectKey: 'f1.zip' } },
        },
      },
      dockerImages: {
        i1: {
          displayName: 'Web/Image',
          source: {
            directory: 'asset.i1',
            dockerFile: 'Dockerfile.web',
            dockerBuildTarget: 'release',
            dockerBuildArgs: { MODE: 'prod' },
            platform: 'linux/arm64',
          },
          destinations: { main: { repositoryName: 'images', imageTag: 'tag1' } },
        },
      },
    },
    join(folder, 'assets.json'),
  );
  Manifest.saveAssemblyManifest(
    {
      version,
      artifacts: {
        Db: {
          type: ArtifactType.AWS_CLOUDFORMATION_STACK,
          properties: { templateFile: 'Db.json' },
        },
      },
    },
    join(folder, 'stage/manifest.json'),
  );
  Manifest.saveAssemblyManifest(
    {
      version,
      artifacts: {
        Web: {
          type: ArtifactType.AWS_CLOUDFORMATION_STACK,
          environment: 'aws://111122223333/eu-west-1',
          displayName: 'Prod/Web',
          dependencies: ['Assets', 'Stage'],
          properties: {
            templateFile: 'Web.json',
            stackName: 'prod-web',
            parameters: { Size: '2' },
            tags: { team: 'shop' },
          },
        },
        Assets: { type: ArtifactType.ASSET_MANIFEST, properties: { file: 'assets.json' } },
        Stage: { type: ArtifactType.NESTED_CLOUD_ASSEMBLY, properties: { directoryName: 'stage' } },
      },
      missing: [
        {
          key: 'zones',
          provider: ContextProvider.AVAILABILITY_ZONE_PROVIDER,
          props: { account: '111122223333', region: 'eu-west-1' },
        },
      ],
    },
    join(folder, 'manifest.json'),
  );
  // Loading throws if a file violates the schema.
  Manifest.loadAssemblyManifest(join(folder, 'manifest.json'));
  Manifest.loadAssemblyManifest(join(folder, 'stage/manifest.json'));
  Manifest.loadAssetManifest(join(folder, 'assets.json'));

  const { stacks, notes } = openAssembly(folder);

  assert.deepEqual(
    stacks.map(({ id }) => id),
    ['Db', 'Web'],
  );
  assert.equal(stacks[0]?.templateFile, join(folder, 'stage/Db.json'));
  assert.deepEqual(stacks[1], {
    id: 'Web',
    stackName: 'prod-web',
    displayName: 'Prod/Web',
    templateFile: join(folder, 'Web.json'),
    parameters: { Size: '2' },
    assetParameters: {},
    tags: { team: 'shop' },
    account: '111122223333',
    region: 'eu-west-1',
    dependencies: ['Db'],
    files: { 'f1.zip': { hash: 'f1', packaging: 'zip', path: join(folder, 'asset.f1') } },
    images: {
      tag1: {
        hash: 'i1',
        name: 'Web/Image',
        repositoryName: 'images',
        directory: join(folder, 'asset.i1'),
        dockerFile: 'Dockerfile.web',
        target: 'release',
        buildArgs: { MODE: 'prod' },
        platform: 'linux/arm64',
      },
    },
  });
  assert.equal(notes.length, 1);
  assert.match(notes.join(), /availability-zones/);
});
