// @slow
// Renaming files, logical IDs and names in both revisions changes no exit code and no finding code,
// even if the new names are words from the messages of AWS.

import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import {
  buildProject,
  CASES,
  isUpdate,
  TEMPLATE,
} from '../../integration/finding-samples/cases.ts';
import {
  ATTACHMENTS,
  createResources,
  ref,
  resource,
  rule,
  splitIntoStacks,
} from '../../support/attached-project.ts';
import { checkPullRequest, createChooser, type Files } from '../../support/generated-project.ts';
import { listSeeds, SEEDS, sampleCases } from '../../support/seeds.ts';

const WORDS = [
  'Duplicate',
  'InUse',
  'Already',
  'Conflict',
  'Invalid',
  'NotFound',
  'Denied',
  'Between',
  'Inactive',
];
const NAME_KEY = /^(Family|(Cluster|Service|Repository|Queue|Policy|LogGroup|Container)Name)$/;

/** Puts a word before each logical ID, parameter, physical name and file name. */
function rename(versions: readonly Files[], word: string): Files[] {
  const texts = versions.flatMap((files) => Object.values(files));
  const bodies = texts.map((text) => JSON.parse(text));
  const ids = bodies.flatMap((one) => Object.keys({ ...one.Parameters, ...one.Resources }));
  const names = new Set<string>();
  for (const text of texts)
    JSON.parse(text, (key, value) => {
      if (NAME_KEY.test(key) && /^[\w-]+$/.test(value) && typeof value === 'string')
        names.add(value);
      if (key === 'ContainerDefinitions' && Array.isArray(value))
        for (const one of value) names.add(one.Name);
      return value;
    });
  const prefix = `${word.replace(/\B[A-Z]/g, '-$&').toLowerCase()}-`;
  const toId = (id: unknown) => (ids.includes(id as string) ? `${word}${id}` : id);
  const revive = (key: string, value) => {
    if (key === 'Ref' || key === 'DependsOn')
      return Array.isArray(value) ? value.map(toId) : toId(value);
    if (key === 'Fn::GetAtt') return [toId(value[0]), ...value.slice(1)];
    if (typeof value === 'string' && value.includes('${'))
      return value
        .replace(/(?<=\$\{)\w+(?=[.}])|(?<=--resource )\w+/g, toId)
        .replace(/(?<=\/)[\w-]+(?=$|[/:])/g, toName);
    return /Name$|^Family$|^Cluster$|^awslogs-group$/.test(key) && typeof value === 'string'
      ? toName(value)
      : value;
  };
  const toName = (name: string) => (names.has(name) ? `${prefix}${name}` : name);
  const convert = (text: string): string => {
    const body = JSON.parse(text, revive);
    for (const section of ['Parameters', 'Resources'])
      body[section] &&= Object.fromEntries(
        Object.entries(body[section]).map(([id, one]) => [toId(id), one]),
      );
    return JSON.stringify(body, null, 2);
  };
  return versions.map((files) =>
    Object.fromEntries(
      Object.entries(files).map(([path, text]) => [`${prefix}${path}`, convert(text)]),
    ),
  );
}

async function assertSame(t: TestContext, versions: readonly Files[], word: string): Promise<void> {
  const run = async ([base, head]: readonly Files[]) => {
    const { code, result } = await checkPullRequest(t, base, head);
    return [
      code,
      ...result.diagnosis.map((one) => `${one.severity} ${one.code} ${one.introduced}`).sort(),
    ];
  };
  assert.deepEqual(await run(rename(versions, word)), await run(versions), word);
}

/** Makes the cluster of the service a guess, which can excuse only an error that is about it. */
function addGuess(files: Files): Files {
  const body = JSON.parse(files[TEMPLATE]);
  if (body.Resources.Service?.Properties)
    body.Resources.Service.Properties.Tags = [{ Key: 'team', Value: { Ref: 'Owner' } }];
  for (const { Type, Properties } of Object.values(body.Resources))
    if (Type === 'AWS::ECS::TaskDefinition' && Properties) Properties.Family ??= { Ref: 'Owner' };
  return {
    [TEMPLATE]: JSON.stringify({
      ...body,
      Parameters: { ...body.Parameters, Owner: { Type: 'String' } },
    }),
  };
}

const SAMPLES = Object.entries(CASES).filter(
  ([, one]) => !(one.reason || one.command || one.calls || one.files || one.hiddenFiles),
);

for (const [index, [code, sample]] of sampleCases([...SAMPLES.entries()], ([at]) => at % 6 === 0))
  test(`other names leave the sample of ${code} as it is`, async (t) => {
    const versions = [isUpdate(sample) ? 'deployed' : 'corrected', 'failing'].map((one) =>
      buildProject(sample, one),
    );
    const words = sampleCases(WORDS, (_, at) => at === index % WORDS.length);
    for (const [at, word] of words.entries())
      await assertSame(t, (index + at) % 2 === 0 ? versions.map(addGuess) : versions, word);
  });

const EDITS = {
  'closes the way out': (all) => {
    all.Service.Properties.NetworkConfiguration.AwsvpcConfiguration.AssignPublicIp = 'DISABLED';
  },
  'moves the port': (all) => {
    Object.assign(all.Ingress.Properties, { FromPort: 9, ToPort: 9 });
  },
  'leaves the group that an endpoint admits': (all) => {
    all.Service.Properties.NetworkConfiguration.AwsvpcConfiguration.SecurityGroups = [ref('Moved')];
  },
  'takes a priority': (all) => {
    all.Own = rule(7);
  },
};

const admit = (port: number, source: object) =>
  resource('EC2::SecurityGroup', {
    GroupDescription: 'shop',
    VpcId: ref('Vpc'),
    SecurityGroupIngress: [{ IpProtocol: 'tcp', FromPort: port, ToPort: port, ...source }],
  });
const OTHERS = {
  Other: rule(7),
  Moved: admit(3000, { CidrIp: '10.0.0.0/16' }),
  Door: admit(443, { SourceSecurityGroupId: ref('Tasks') }),
  Endpoint: resource('EC2::VPCEndpoint', {
    ...createResources('endpoints').Egress.Properties,
    SecurityGroupIds: [ref('Door')],
  }),
};

for (const seed of listSeeds(SEEDS / 20)) {
  const { some } = createChooser(seed);
  const [what, edit] = Object.entries(EDITS)[seed % 4];
  test(`other names leave a change that ${what} as it is, seed ${seed}`, async (t) => {
    const moved = some([...ATTACHMENTS, 'Other'], 5).map((id, at) => [id, `part${'abcde'[at]}`]);
    const versions = [() => undefined, edit].map((change) => {
      const resources = { ...createResources(), ...OTHERS };
      change(resources);
      return splitIntoStacks(resources, {
        ...Object.fromEntries(moved),
        Own: 'web',
        Moved: 'web',
        Door: 'access',
        Endpoint: 'access',
      });
    });
    await assertSame(t, versions, WORDS[seed % WORDS.length]);
  });
}
