// @slow
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { applyTextEdits } from '../../../src/input/template/index.ts';
import { getAtt, getFault, set } from '../../support/generated-application.ts';
import {
  checkPullRequest,
  createChooser,
  generateProject,
} from '../../support/generated-project.ts';
import { listSeeds, SEEDS } from '../../support/seeds.ts';

const BREAKING = [
  ...['lost permission', 'task size', 'container name', 'other exposed port'].map(
    (name) => getFault(name).apply,
  ),
  set({ 'Service/LoadBalancers/0/ContainerPort': 3000 }),
  set({ 'Task/ContainerDefinitions/0/PortMappings/0/ContainerPort': 3000 }),
  set({ 'NatRoute/DestinationCidrBlock': '192.168.0.0/16' }),
  set({ 'Nat/AllocationId': getAtt('Adress', 'AllocationId') }),
];

const HARMLESS = [
  set({ 'Logs/RetentionInDays': 30 }),
  set({ 'Service/DesiredCount': 2 }),
  set({ 'Secret/Description': 'For the payment provider' }),
  set({ 'Vpc/Tags': [{ Key: 'team', Value: 'sales' }] }),
  set({ 'Targets/HealthyThresholdCount': 2 }),
  set({ 'Role/Policies/0/PolicyName': 'read' }),
  set({ 'Task/ContainerDefinitions/0/StopTimeout': 20 }),
];

describe('one breaking edit among harmless ones', () => {
  for (const seed of listSeeds(Math.ceil(SEEDS / 70))) {
    it(`is the cause of each new finding, and all that its fix undoes (SEED=${seed})`, (t) => {
      const choose = createChooser(seed);
      const part = { name: 'shop', layout: choose.anyLayout(['access', 'balancer', 'task']) };
      const harmless = choose.some(HARMLESS, 4);
      const sound = generateProject({ ...part, edits: harmless });
      const head = generateProject({ ...part, edits: [...harmless, choose.one(BREAKING)] });
      const file = Object.keys(head).find((path) => head[path] !== sound[path]) ?? '';
      const [text = '', expected = ''] = [head[file], sound[file]];
      const line = text.split('\n').findIndex((one, at) => one !== expected.split('\n')[at]) + 1;

      const { diagnosis } = checkPullRequest(t, generateProject(part), head).result;

      const faults = diagnosis.filter((one) => one.introduced && one.severity !== 'note');
      assert.notEqual(faults.length, 0);
      for (const { causedBy, fix, title } of faults) {
        assert.deepEqual(causedBy, [{ file, line, column: 1 }], title);
        assert.equal(applyTextEdits(text, fix?.textEdits ?? []), expected, title);
      }
    });
  }
});
