import assert from 'node:assert/strict';
import { test } from 'node:test';
import { discoverProject, listProjectFiles } from '../../../src/input/discovery/index.ts';
import { createTempDir } from '../../support/command.ts';
import { NETWORK, WEB, writeFiles } from './sample-project.ts';

test("linked stacks use their image's Region, unless they name another", (t) => {
  const listRegions = (network: string) => {
    const files = { 'network.yml': network, 'web.yml': WEB.replace('us-east-1', 'eu-west-2') };
    const { stacks } = discoverProject(listProjectFiles(writeFiles(createTempDir(t), files)));
    return stacks.map(({ region }) => region);
  };
  assert.deepEqual(listRegions(NETWORK), ['eu-west-2', 'eu-west-2']);
  const zoned = `${NETWORK}  Zone: { Value: us-west-2a }\n`;
  assert.deepEqual(listRegions(zoned), [undefined, undefined]);
});
