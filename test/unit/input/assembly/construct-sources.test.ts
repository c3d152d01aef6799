import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { readConstructSources } from '../../../../src/input/assembly/index.ts';
import { createTempDir } from '../../../support/command.ts';

const named = { type: 'aws:cdk:logicalId', data: 'X' };
const createdAt = (...data: string[]) => [named, { type: 'aws:cdk:creationStack', data }];
const UNKNOWN = ['...aws-cdk-lib...', '(no user code in 10 frames)'];
const METADATA = {
  '/Web': [{ type: 'aws:cdk:creationStack', data: ['main (/home/me/shop/bin/app.ts:3:1)'] }],
  '/Web/Vpc/Resource': createdAt('...new Vpc2…', 'new Shop (/home/me/shop/lib/shop.ts:14:17)'),
  '/Web/Vpc/Public/Resource': createdAt(...UNKNOWN),
  '/Web/Tags/Resource': createdAt(...UNKNOWN),
  '/Web/Queue/Resource': createdAt(
    'new Queue (/home/me/shop/node_modules/@acme/queues/index.js:3:5)',
    'node:internal/main:1:1',
    'file:///home/me/shop/bin/app.mjs:7 (:)',
  ),
  '/Web/Topic/Resource': createdAt('/home/me/shop/app.mjs:7: (/home/me/shop/app.mjs:7:1)'),
  '/Web/Bucket/Resource': createdAt(
    ...UNKNOWN,
    '__init__ (/home/me/.venv/lib/python3.13/site-packages/acme/bucket.py:3)',
    '__init__ (/home/me/shop (old)/shop/stack.py:21)',
    '<module> (/home/me/shop (old)/app.py:9)',
  ),
  '/Web/Debugged/Resource': [{ ...named, trace: ['Object.<anonymous> (C:\\shop\\app.js:2:3)'] }],
};

test('locates the app code that creates a construct or its nearest ancestor', (t) => {
  const file = join(createTempDir(t), 'Web.metadata.json');
  writeFileSync(file, JSON.stringify(METADATA));
  const findSource = readConstructSources([file, 'no-such-file.json']);
  const locations = Object.entries({
    'Web/Vpc/Public/Resource': '/home/me/shop/lib/shop.ts:14:17',
    'Web/Tags/Resource': 'nowhere',
    'Web/Queue/Resource': '/home/me/shop/bin/app.mjs:7:1',
    'Web/Topic/Resource': '/home/me/shop/app.mjs:7:1',
    'Web/Bucket/Resource': '/home/me/shop (old)/shop/stack.py:21:1',
    'Web/Debugged/Resource': 'C:\\shop\\app.js:2:3',
    'Web/Other': 'nowhere',
  });
  for (const [path, location] of locations) {
    const found = findSource(path);
    assert.equal(found ? `${found.file}:${found.line}:${found.column}` : 'nowhere', location);
  }
});
