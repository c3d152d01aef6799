// @slow
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { toIamAction } from '../../../src/features/account/facts/policy.ts';
import { READERS } from '../../../src/features/account/facts/readers.ts';
import { renderCheck, renderMarkdownReport } from '../../../src/output/render/index.ts';
import { createTempDir } from '../../support/command.ts';
import { addListenerRule, SECRET } from './account-state.ts';
import { checkSetup, createSetup, summarize } from './scenarios.ts';
import { createWorkload } from './workload.ts';

/** The actions that the guide of 0.5.0 listed for `check`, by service. */
const RELEASED_POLICY: Record<string, string> = {
  cloudformation:
    'DescribeEvents DescribeStackEvents DescribeStacks GetTemplate ListExports ListStackResources',
  ec2: 'DescribeRouteTables DescribeSecurityGroups DescribeSubnets DescribeVpcEndpoints',
  ecr: 'DescribeImages DescribePullThroughCacheRules GetRepositoryPolicy',
  ecs: 'DescribeClusters DescribeContainerInstances DescribeServices DescribeTaskDefinition DescribeTasks ListContainerInstances ListTasks',
  elasticloadbalancing: 'DescribeTargetGroups DescribeTargetHealth',
  iam: 'GetPolicy GetPolicyVersion GetRole GetRolePolicy ListAttachedRolePolicies ListRolePolicies',
  logs: 'DescribeLogGroups',
  secretsmanager: 'DescribeSecret GetResourcePolicy',
  ssm: 'DescribeParameters GetParameter',
};

function isNew(action: string): boolean {
  const [service = '', operation = ''] = action.split(':');
  return !RELEASED_POLICY[service]?.split(' ').includes(operation);
}

test('with the policy of 0.5.0, a sound project passes and each report names the actions to grant', async (t) => {
  const setup = createSetup();
  const { account, template, container, request } = setup;
  addListenerRule(template);
  container.Secrets = [{ Name: 'PASSWORD', ValueFrom: SECRET }];
  request.failOn = 'warning';
  for (const action of READERS.flatMap(({ actions }) => actions).filter(isNew))
    delete account.handlers[action];
  const result = await checkSetup(t, setup);
  assert.deepEqual(summarize(result), { verdict: 'stable', findings: [] });
  const actions = result.uncheckedFacts?.flatMap(({ action }) => action ?? []) ?? [];
  assert.ok(actions.includes('elasticloadbalancing:DescribeListeners'), actions.join());
  const reports = [
    ...[{}, { verbose: true }, { quiet: true }].map((options) => renderCheck(result, options)),
    renderMarkdownReport(result),
  ];
  for (const report of reports)
    for (const action of actions)
      assert.match(report, RegExp(`Not checked.*grant\\s+${action}`, 's'));
});

test('no denied action fails a sound update, and no new one changes its verdict', async (t) => {
  const { account, check } = createWorkload(createTempDir(t), 1);
  await check();
  const [, ...actions] = new Set(account.calls.map(({ action }) => action));
  const handlers = { ...account.handlers };
  for (const action of actions) {
    delete Object.assign(account.handlers, handlers)[action];
    const result = await check();
    const { verdict, findings } = summarize(result);
    const isOpen = !isNew(action) && verdict === 'undetermined';
    assert.deepEqual(
      [verdict, findings.length],
      isOpen ? [verdict, 1] : ['stable', 0],
      `${action}: ${findings}`,
    );
    assert.match(JSON.stringify(result), RegExp(`${toIamAction(action)} was denied`));
  }
});
