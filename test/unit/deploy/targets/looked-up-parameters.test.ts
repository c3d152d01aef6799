import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { addLookedUpParameters } from '../../../../src/deploy/targets/looked-up-parameters.ts';
import { createTempDir } from '../../../support/command.ts';

test('a stack gets the looked-up SSM values that its template and Region have', (t) => {
  const folder = createTempDir(t);
  const context = {
    'ssm:account=111122223333:parameterName=/user:region=eu-west-1': 'shop',
    'ssm:account=111122223333:parameterName=/unused:region=eu-west-1': 'other',
    'ssm:account=111122223333:parameterName=/remote:region=us-east-1': 'shop',
  };
  writeFileSync(join(folder, 'cdk.context.json'), JSON.stringify(context));
  const stack = {
    place: { accountId: '111122223333', region: 'eu-west-1' },
    template: { text: '{ "MasterUsername": "shop" }' },
  };
  assert.deepEqual(addLookedUpParameters(stack, folder).lookedUpParameters, { '/user': 'shop' });
});
