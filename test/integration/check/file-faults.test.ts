// @slow
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createTempDir, overcastJson } from '../../support/command.ts';
import { checkPullRequest, listNewCodes } from '../../support/generated-project.ts';
import { createPipelineProject } from '../../support/pipeline-project.ts';
import { createServiceResources } from '../../support/stack-folder.ts';
import { writeFiles } from './sample-project.ts';

const toFiles = (Resources, more) => ({
  'web.json': JSON.stringify({ ...more, Resources }, null, 1),
});
const run = (container, task) =>
  toFiles(createServiceResources({ container: { Image: 'example/shop:1', ...container }, task }));
const command = (...Command) => run({ Command });
const readOnly = (Image, ...paths) =>
  run(
    {
      Image,
      ReadonlyRootFilesystem: true,
      MountPoints: paths.map((ContainerPath, at) => ({ ContainerPath, SourceVolume: `v${at}` })),
    },
    { Volumes: paths.map((_, at) => ({ Name: `v${at}` })) },
  );
const beside = (Type, Properties) =>
  toFiles({ ...createServiceResources(), Other: { Type, Properties } });
const typed = (Type) =>
  toFiles(createServiceResources(), { Parameters: { Network: { Type, Default: '/network/vpc' } } });
const cache = (MultiAZEnabled, AutomaticFailoverEnabled) =>
  beside('AWS::ElastiCache::ReplicationGroup', {
    ReplicationGroupDescription: 'x',
    Engine: 'redis',
    CacheNodeType: 'cache.t4g.micro',
    NumCacheClusters: 2,
    MultiAZEnabled,
    AutomaticFailoverEnabled,
  });
const patterns = (Description) =>
  beside('AWS::WAFv2::RegexPatternSet', {
    Scope: 'REGIONAL',
    RegularExpressionList: ['a'],
    Description,
  });
const script = (name) => ({
  ...command('python', `work/${name}.py`),
  'overcast-cfn.yml': 'images: [{ image: example/shop, dockerfile: Dockerfile }]',
  Dockerfile:
    'FROM python:3.12-slim\nWORKDIR /app\nCOPY work work\nCMD ["python", "work/one.py"]\n',
  'work/one.py': 'pass',
  'work/two.py': 'pass',
});
const registered = (options) =>
  ['cli', 'action'].map((deployer) => createPipelineProject({ deployer, ...options }));

/** Each has what the finding says, a faulty project, and its sound twin. */
const CASES = [
  [
    /warning .*ignores the last 2 items/,
    command('sh', '-c', '/shop', '--port', '1'),
    command('sh', '-c', '/shop "$@"', '--', '1'),
  ],
  [
    /warning .*starts its command with CMD-SHELL/,
    command('CMD-SHELL', '/shop'),
    command('sh', '-c', '/shop'),
  ],
  [
    /warning .*passes && to/,
    command('/shop', 'prepare', '&&', '/shop'),
    command('/entrypoint.sh', '/shop', '&&', '/shop'),
  ],
  [/warning .*whole list in one item/, command('npm,start'), command('high,low')],
  [
    /warning .*cannot write to \/run on/,
    readOnly('nginx:1.27', '/var/cache'),
    readOnly('nginx:1.27', '/var/cache', '/var/run'),
  ],
  [
    /warning .*cannot write to \/usr\/local\/apache2\/logs/,
    readOnly('httpd:2.4'),
    readOnly('httpd:2.4', '/usr/local/apache2/conf'),
  ],
  [/work\/three\.py/, script('three'), script('two')],
  [
    /error .*\/network\/vpc for parameter name Network/,
    typed('AWS::EC2::VPC::Id'),
    typed('AWS::SSM::Parameter::Value<AWS::EC2::VPC::Id>'),
  ],
  [/warning Multi-AZ/, cache(true, false), cache(true, true)],
  [/^warning .*Description/, patterns('the_paths'), patterns('the paths')],
  [/^error .*Description/, patterns('the (paths)'), patterns('the-paths')],
  [
    /warning .*Invalid type for parameter containerDefinitions\[0\]\.environment\[0\]\.value/,
    ...registered({ container: { environment: [{ name: 'A', value: 4 }] } }),
  ],
  [/warning .*Invalid type for parameter cpu/, ...registered({ task: { cpu: 256 } })],
  [/warning .*Invalid type for parameter pidMode/, ...registered({ task: { pidMode: null } })],
  [/warning .*Unknown parameter revision/, ...registered({ task: { revision: 3 } })],
  [
    /warning .*Unknown parameter .*enviroment/,
    registered({ container: { enviroment: [] } })[0],
    registered({ container: { newerSetting: 1 } })[0],
  ],
];

for (const [says, faulty, sound] of CASES)
  test(`the files show ${says.source}, and the sound twin passes`, (t) => {
    const check = (files) =>
      overcastJson(['check'], writeFiles(createTempDir(t), files))
        .result.diagnosis.flatMap(({ severity, title }) =>
          severity === 'note' ? [] : `${severity} ${title}`,
        )
        .join('\n');
    assert.match(check(faulty), says);
    assert.equal(check(sound), '');
  });

test('a change of either property of a disputed pair is new', (t) => {
  for (const base of [cache(false, false), cache(true, true)])
    assert.deepEqual(listNewCodes(checkPullRequest(t, base, cache(true, false)).result), [
      'MAY-BE-REJECTED',
    ]);
});
