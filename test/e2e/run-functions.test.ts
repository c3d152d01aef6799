import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { createTempDir } from '../support/command.ts';
import { spawnCliJson } from '../support/spawn-cli.ts';

const TEMPLATE = `
Resources:
  Namer:
    Type: AWS::Lambda::Function
    Properties:
      Runtime: nodejs20.x
      Handler: index.handler
      Role: arn:aws:iam::000000000000:role/namer
      Code:
        ZipFile: |
          const response = require('cfn-response');
          exports.handler = async (event, context) => {
            const { Name } = event.ResourceProperties;
            await response.send(event, context, response.SUCCESS, { Greeting: 'hello ' + Name }, Name);
          };
  Named: { Type: 'Custom::Name', Properties: { ServiceToken: !GetAtt Namer.Arn, Name: web } }
Outputs:
  Greeting: { Value: !GetAtt Named.Greeting }
`;

test("C24: --run-functions invokes a custom resource's function on create and on replacement", (t) => {
  const folder = createTempDir(t);
  for (const name of ['web', 'api']) {
    writeFileSync(join(folder, 'named.yml'), TEMPLATE.replace('Name: web', `Name: ${name}`));
    const { result } = spawnCliJson(['deploy', 'named.yml', '--run-functions'], folder);
    const [stack] = result.stacks;
    assert.deepEqual(stack?.outputs, { Greeting: `hello ${name}` });
    const named = stack?.resources.find(({ logicalId }) => logicalId === 'Named');
    assert.equal(named?.physicalId, name);
    assert.equal(result.runtime.deterministic, false);
  }
});
