import assert from 'node:assert/strict';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { buildTemplate, createDockerCli, image, KEEP_RUNNING } from './docker-cli.ts';

function addFileSystem(name, id, properties = '{}') {
  const resources = `  ${id}: { Type: AWS::EFS::FileSystem, Properties: ${properties} }
  Mount: { Type: AWS::EFS::MountTarget, Properties: { FileSystemId: !Ref ${id}, SubnetId: subnet-0aa10aa1, SecurityGroups: [sg-0aa10aa1] } }`;
  const container = 'MountPoints: [{ SourceVolume: files, ContainerPath: /files }]';
  return buildTemplate(name, { container, resources }).replace(
    'Family: web',
    `$&\n      Volumes: [{ Name: files, EFSVolumeConfiguration: { FilesystemId: !Ref ${id} } }]`,
  );
}

test('another template does not cost a stack its local data, but --stack-name updates it', async (t) => {
  const cli = createDockerCli(t);
  const name = await image(t, KEEP_RUNNING);
  const deploy = (folder, template, options = '') => {
    mkdirSync(join(cli.folder, folder));
    cli.write(`${folder}/web.yml`, template);
    return cli.run(`deploy ${folder}/web.yml --runtime docker${options}`);
  };
  assert.equal((await deploy('orders', addFileSystem(name, 'Files'))).code, 0);
  await cli.run('exec Web -- touch /files/note');
  for (const [folder, template] of Object.entries({
    removes: addFileSystem(name, 'Invoices'),
    replaces: addFileSystem(name, 'Files', '{ Encrypted: true }'),
  })) {
    const { code, stderr } = await deploy(folder, template);
    assert.equal(code, 2, stderr);
    assert.match(stderr, /gets the same stack name, and would replace it/);
  }
  const next = await deploy(
    'next',
    addFileSystem(name, 'Files').replace("'512'", "'1024'"),
    ' --stack-name web',
  );
  assert.equal(next.code, 0, next.stdout);
  assert.match(next.stderr, /was deployed from orders.web.yml/);
  assert.equal((await cli.run('exec Web -- ls /files')).stdout, 'note\n');
});
