import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonValue, Path } from '../../../../src/base/common/index.ts';
import { editTemplate, parseTemplate, readPatch } from '../../../../src/input/template/index.ts';

// Edits must preserve the rest of the user's file.

const YAML = `# the shop
Resources:
  Web: # its front
    Type: AWS::ECS::Service
    Properties:
      DesiredCount: 2 # for now
      Cluster: !Ref Cluster
      Size: !If [IsLarge, 1024, 512]
      LoadBalancers:
        - ContainerName: 'app'
          ContainerPort: 80
      Network: { Subnets: [a, b], Assign: "DISABLED" }

  Cluster:
    Type: AWS::ECS::Cluster
`;

const cases: readonly (readonly [string, Path, JsonValue, before: string, after: string])[] = [
  ['a value, its comment kept', ['DesiredCount'], 0, 'DesiredCount: 2 #', 'DesiredCount: 0 #'],
  [
    'a string of two lines',
    ['Cluster'],
    'a\nb\n',
    'Cluster: !Ref Cluster',
    'Cluster: |\n        a\n        b',
  ],
  ['a short form', ['Cluster'], 'main', 'Cluster: !Ref Cluster', 'Cluster: main'],
  [
    'a value in a list',
    ['LoadBalancers', 0, 'ContainerName'],
    'proxy',
    "ContainerName: 'app'",
    'ContainerName: proxy',
  ],
  ['a branch', ['Size', 'Fn::If', 2], 256, 'IsLarge, 1024, 512]', 'IsLarge, 1024, 256]'],
  ['a value and its quotes', ['Network', 'Assign'], 'ENABLED', '"DISABLED"', '"ENABLED"'],
  ['a new member between braces', ['Network', 'More'], 1, '"DISABLED" }', '"DISABLED", More: 1 }'],
  ['an item between brackets', ['Network', 'Subnets', '-'], 'c', '[a, b]', '[a, b, c]'],
  [
    'a new member behind the last one',
    ['LoadBalancers', 0, 'Name'],
    'x',
    '          ContainerPort: 80\n',
    '          ContainerPort: 80\n          Name: x\n',
  ],
  [
    'a new item',
    ['LoadBalancers', '-'],
    { A: 1, B: [true, 'no'] },
    '          ContainerPort: 80\n',
    "          ContainerPort: 80\n        - A: 1\n          B:\n            - true\n            - 'no'\n",
  ],
  [
    'the first item of a list that does not exist',
    ['Aliases', '-'],
    'x',
    '"DISABLED" }\n',
    '"DISABLED" }\n      Aliases:\n        - x\n',
  ],
  [
    'members that are not there yet',
    ['DeploymentConfiguration', 'MaximumPercent'],
    150,
    '"DISABLED" }\n',
    '"DISABLED" }\n      DeploymentConfiguration:\n        MaximumPercent: 150\n',
  ],
];

for (const [name, path, value, before, after] of cases) {
  test(`edit: ${name}`, async () => {
    const template = parseTemplate(YAML, 'web.yml');
    const edited = await editTemplate(template, [
      { path: ['Resources', 'Web', 'Properties', ...path], value },
    ]);
    assert.equal(edited, YAML.replace(before, after));
  });
}

test('edit: appends a new resource', async () => {
  const template = parseTemplate(YAML, 'web.yml');
  const edited = await editTemplate(template, [
    { path: ['Resources', 'Logs'], value: { Type: 'AWS::Logs::LogGroup' } },
    { path: ['Resources', 'Web', 'DependsOn'], value: 'Logs' },
  ]);
  assert.equal(
    edited,
    `${YAML}  Logs:\n    Type: AWS::Logs::LogGroup\n`.replace(
      '"DISABLED" }\n',
      '"DISABLED" }\n    DependsOn: Logs\n',
    ),
  );
});

test('edit: appending to a scalar converts it to a list', async () => {
  const text = 'Resources:\n  A:\n    Type: AWS::SNS::Topic\n    DependsOn: B\n';
  const edited = await editTemplate(parseTemplate(text, 'a.yml'), [
    { path: ['Resources', 'A', 'DependsOn', '-'], value: 'C' },
  ]);
  assert.equal(edited, text.replace(' B\n', '\n      - B\n      - C\n'));
});

test('edit: appending creates a missing list', async () => {
  const text = 'Resources:\n  A:\n    Type: AWS::SNS::Topic\n';
  const edited = await editTemplate(parseTemplate(text, 'a.yml'), [
    { path: ['Resources', 'A', 'DependsOn', '-'], value: { Ref: 'C' } },
  ]);
  assert.equal(edited, `${text}    DependsOn:\n      - !Ref C\n`);
});

test('edit: functions have their short forms', async () => {
  const text = 'Resources:\n  A:\n    Type: AWS::SNS::Topic\n';
  const value = { 'Fn::GetAtt': ['B', 'Arn'] };
  const path = ['Resources', 'A', 'Properties', 'TopicName'];
  const edited = await editTemplate(parseTemplate(text, 'a.yml'), [{ path, value }]);
  assert.equal(edited, `${text}    Properties:\n      TopicName: !GetAtt B.Arn\n`);
});

for (const opening of [
  'UserData: !Base64\n      Fn::Sub: |',
  'UserData:\n      Fn::Base64: !Sub |',
]) {
  test(`edit: preserves script lines after ${JSON.stringify(opening)}`, async () => {
    const text = `A:\n  B:\n    ${opening}\n        one\n\n        two \${C}\n    D: 1\n`;
    const edited = await editTemplate(parseTemplate(text, 'a.yml'), [
      { path: ['A', 'B', 'UserData', 'Fn::Base64', 'Fn::Sub'], value: 'one\n\ntwo c\n' },
    ]);
    const lines = edited?.split('\n').map((line) => line.trim());
    assert.deepEqual(lines?.slice(-5), ['one', '', 'two c', 'D: 1', '']);
  });
}

test('edit: quotes special characters in a flow sequence', async () => {
  const text = 'A:\n  B: [!Ref C, D]\n';
  const edited = await editTemplate(parseTemplate(text, 'a.yml'), [
    { path: ['A', 'B', 0], value: { 'Fn::Sub': `\${AWS::StackName}-c` } },
  ]);
  assert.equal(edited, `A:\n  B: [!Sub '\${AWS::StackName}-c', D]\n`);
});

test('edit: cannot change the argument of a short-form Ref', async () => {
  const template = parseTemplate(YAML, 'web.yml');
  const path = ['Resources', 'Web', 'Properties', 'Cluster', 'Ref'];
  assert.equal(await editTemplate(template, [{ path, value: 'Other' }]), undefined);
});

for (const format of ['yaml', 'json']) {
  test(`edit: cannot add list items to a function: ${format}`, async () => {
    const Subnets = { 'Fn::If': ['IsLarge', ['a', 'b'], ['a']] };
    const body = JSON.stringify({ Resources: { Web: { Properties: { Subnets } } } });
    const template = parseTemplate(format === 'json' ? body : `# as YAML\n${body}`, 't');
    assert.equal(template.format, format);
    for (const item of ['-', 0]) {
      const path = ['Resources', 'Web', 'Properties', 'Subnets', item];
      assert.equal(await editTemplate(template, [{ path, value: 'c' }]), undefined);
    }
  });
}

const emptyParentCases = [
  ['an empty list', 'A:\n  B: []\n  C: 1\n', ['-'], 'A:\n  B: [2]\n  C: 1\n'],
  ['a list with only a comment', 'A:\n  B: [ # none\n  ]\n', ['-'], 'A:\n  B: [2 # none\n  ]\n'],
  ['a key without a value', 'A:\n  B:\n  C: 1\n', ['X'], 'A:\n  B:\n    X: 2\n  C: 1\n'],
  ['null in JSON', '{"A":{"B":null,"C":1}}', ['X', '-'], '{"A":{"B":{"X":[2]},"C":1}}'],
  ['a null item in JSON', '{"A":{"B":[null]}}', [0, 'X'], '{"A":{"B":[{"X":2}]}}'],
] as const;

for (const [name, before, steps, after] of emptyParentCases) {
  test(`edit: adds a child to ${name}`, async () => {
    const edit = { path: ['A', 'B', ...steps], value: 2 };
    assert.equal(await editTemplate(parseTemplate(before, 't'), [edit]), after);
  });
}

const laterItemCases = [
  ['an appended item of a new list', undefined, '/-', { Port: 90 }, '/0/Port', [{ Port: 80 }]],
  ['an item of a list that it set', undefined, '', [{ Port: 90 }], '/0/Port', [{ Port: 80 }]],
  ['a list inside an appended item', [], '/-', { Ports: [90] }, '/0/Ports/0', [{ Ports: [80] }]],
  ['a list that was one string', 'a', '/-', 'b', '/1', ['a', 80]],
  ['a key of digits in a map that it set', undefined, '', { 0: 90 }, '/0', { 0: 80 }],
] as const;

for (const format of ['yaml', 'json']) {
  for (const [name, Rules, first, value, second, expected] of laterItemCases) {
    test(`edit: a patch changes ${name}: ${format}`, async () => {
      const body = JSON.stringify({ Group: { Name: 'web', Rules } });
      const template = parseTemplate(format === 'json' ? body : `# as YAML\n${body}`, 't');
      const patch = [
        { path: `/Group/Rules${first}`, value },
        { path: `/Group/Rules${second}`, value: 80 },
      ];
      const edited = (await editTemplate(template, readPatch(template, patch))) ?? assert.fail();
      assert.deepEqual(parseTemplate(edited, 't').body, {
        Group: { Name: 'web', Rules: expected },
      });
    });
  }
}

test('edit: JSON keeps its indentation', async () => {
  const text = '{\n    "Resources": {\n        "A": {"Type": "AWS::SNS::Topic"}\n    }\n}\n';
  const edited = await editTemplate(parseTemplate(text, 'web.json'), [
    { path: ['Resources', 'A', 'DependsOn'], value: 'B' },
  ]);
  assert.match(edited ?? '', /^\{\n {4}"Resources": \{\n {8}"A": \{/);
  assert.match(edited ?? '', /"DependsOn": "B"/);
});

const formattingCases: readonly (readonly [string, before: string, after: string])[] = [
  ['CRLF line endings', 'A:\r\n  B: 1\r\n', 'A:\r\n  B: 1\r\n  C:\r\n    D: 2\r\n'],
  ['braces with nothing between them', 'A: {}\n', 'A: { C: { D: 2 } }\n'],
  ['JSON on one line', '{"A":{"B":1}}', '{"A":{"B":1,"C":{"D":2}}}'],
  [
    'JSON indented with tabs',
    '{\n\t"A": {\n\t\t"B": 1\n\t}\n}\n',
    '{\n\t"A": {\n\t\t"B": 1,\n\t\t"C": {\n\t\t\t"D": 2\n\t\t}\n\t}\n}\n',
  ],
];

for (const [name, before, after] of formattingCases) {
  test(`edit: matches the existing formatting: ${name}`, async () => {
    const template = parseTemplate(before, before.startsWith('{') ? 'a.json' : 'a.yml');
    const edited = await editTemplate(template, [{ path: ['A', 'C', 'D'], value: 2 }]);
    assert.equal(edited?.replaceAll('": ', '":'), after.replaceAll('": ', '":'));
  });
}
