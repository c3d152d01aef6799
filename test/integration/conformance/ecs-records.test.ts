/** Tags and task definition revisions. Titles cite aws/aws-emulator-evaluation-suite. */
import assert from 'node:assert/strict';
import {
  ARN,
  CLIENT,
  type EcsClient,
  FARGATE_SIZE,
  INVALID,
  NO_CLUSTER,
  ON_FARGATE,
  verified,
} from '../../support/ecs-api.ts';

const CLUSTER = `${ARN}:cluster/main`;
const NO_DEFINITION = `${CLIENT}: Unable to describe task definition.`;
const toRevisionArn = (revision: number) => `${ARN}:task-definition/web:${revision}`;

function openTags({ call }: EcsClient, resourceArn = CLUSTER) {
  return {
    add: (tags: object) =>
      call('TagResource', {
        resourceArn,
        tags: Object.entries(tags).map(([key, value]) => ({ key, value })),
      }),
    remove: (key: string) => call('UntagResource', { resourceArn, tagKeys: [key] }),
    async expect(expected: object) {
      const { tags } = await call('ListTagsForResource', { resourceArn });
      assert.deepEqual(tags.map(Object.values).sort(), Object.entries(expected).sort());
    },
  };
}

verified(
  'tags keep digits and letters of any script',
  [
    'ecs/service_tag_numeric_string_precision_round_trip',
    'ecs/tag_resource_unicode_key_value_round_trip',
    'ecs/tag_resource_unicode_value_round_trip',
  ],
  async (ecs) => {
    const tags = { id: `00${'7'.repeat(38)}`, 部门: '销售-1', 'Отдел-б': 'Größe_テスト ñō' };
    await openTags(ecs).add(tags);
    await openTags(ecs).expect(tags);
  },
);

verified(
  'a tag can be overwritten, removed, and removed again',
  [
    'ecs/tag_resource_overwrite_and_absent_key_untag_exact_set',
    'ecs/tag_untag_resource_roundtrip',
    'ecs/untag_resource_removes_tag',
  ],
  async (ecs) => {
    const { add, remove, expect } = openTags(ecs);
    await add({ tier: 'web', owner: 'shop' });
    await expect({ tier: 'web', owner: 'shop' });
    await add({ tier: 'api' });
    await expect({ tier: 'api', owner: 'shop' });
    for (const key of ['owner', 'owner']) {
      await remove(key);
      await expect({ tier: 'api' });
    }
  },
);

verified('a deleted cluster has no tags to list', ['ecs/tag_resource_then_list'], async (ecs) => {
  await openTags(ecs).add({ tier: 'web' });
  await openTags(ecs).expect({ tier: 'web' });
  await ecs.call('DeleteCluster');
  await ecs.rejects(
    'ListTagsForResource',
    { resourceArn: CLUSTER },
    `${INVALID}: The specified cluster is inactive. Specify an active cluster and try again.`,
  );
});

for (const [source, resourceArn, error, create] of [
  [
    'ecs/tag_resource_nonexistent_cluster_rejected',
    `${ARN}:cluster/later`,
    NO_CLUSTER,
    (ecs: EcsClient) => ecs.call('CreateCluster', { clusterName: 'later' }),
  ],
  [
    'ecs/tag_nonexistent_task_definition_rejected',
    toRevisionArn(2),
    NO_DEFINITION,
    (ecs: EcsClient) => ecs.register(),
  ],
] as const) {
  verified('a resource can be tagged only once it exists', [source], async (ecs) => {
    await ecs.register();
    await ecs.rejects('TagResource', { resourceArn, tags: [{ key: 'a', value: 'b' }] }, error);
    await ecs.call('ListClusters', {}, { clusterArns: [CLUSTER] });
    await ecs.rejects('DescribeTaskDefinition', { taskDefinition: 'web:2' }, NO_DEFINITION);
    await create(ecs);
    await openTags(ecs, resourceArn).add({ tier: 'web' });
    await openTags(ecs, resourceArn).expect({ tier: 'web' });
  });
}

const expectRevision = ({ call }: EcsClient, revision: number, expected: object) =>
  call(
    'DescribeTaskDefinition',
    { taskDefinition: `web:${revision}` },
    {
      taskDefinition: {
        taskDefinitionArn: toRevisionArn(revision),
        family: 'web',
        revision,
        ...expected,
      },
    },
  );
const expectListed = ({ call }: EcsClient, filter: object, ...revisions: number[]) =>
  call(
    'ListTaskDefinitions',
    { familyPrefix: 'web', ...filter },
    { taskDefinitionArns: revisions.map(toRevisionArn) },
  );

verified(
  'revisions count up from 1, and an unknown family has none',
  [
    'ecs/task_definition_family_revision_increment',
    'ecs/taskdef_register_revision_increment',
    'ecs/taskdef_describe_nonexistent_fails',
  ],
  async (ecs) => {
    for (const revision of [1, 2, 3]) assert.equal((await ecs.register()).revision, revision);
    for (const revision of [1, 2, 3]) await expectRevision(ecs, revision, { status: 'ACTIVE' });
    await expectListed(ecs, { sort: 'ASC' }, 1, 2, 3);
    await ecs.rejects('DescribeTaskDefinition', { taskDefinition: 'api:1' }, NO_DEFINITION);
  },
);

verified(
  'sizes are neither rounded nor converted',
  ['ecs/task_definition_numeric_cpu_memory_precision_preserved'],
  async (ecs) => {
    const [task, container] = [
      { cpu: '301', memory: '777' },
      { cpu: 33, memory: 155, memoryReservation: 77 },
    ];
    await ecs.register(task, container);
    await expectRevision(ecs, 1, { ...task, containerDefinitions: [container] });
  },
);

verified(
  'a revision must be deregistered before it is deleted, and stays readable',
  [
    'ecs/task_definition_delete_active_rejected',
    'ecs/task_definition_deregister_transitions_to_inactive',
    'ecs/task_definition_register_deregister_lifecycle',
    'ecs/taskdef_delete_while_active_fails',
    'ecs/taskdef_deregister_transitions_inactive',
    'ecs/taskdef_describe_deregistered_still_visible',
  ],
  async (ecs) => {
    const { call, register } = ecs;
    const { taskDefinitionArn: arn, status } = await register({ networkMode: 'bridge' });
    assert.equal(status, 'ACTIVE');
    const remove = (expected: object) =>
      call('DeleteTaskDefinitions', { taskDefinitions: [arn] }, expected);
    const reason =
      'The specified task definition is still in ACTIVE status. Please deregister the target and try again.';
    assert.deepEqual(await remove({}), { taskDefinitions: [], failures: [{ arn, reason }] });
    await expectRevision(ecs, 1, { status: 'ACTIVE', networkMode: 'bridge' });
    const inactive = { status: 'INACTIVE' };
    await call('DeregisterTaskDefinition', { taskDefinition: arn }, { taskDefinition: inactive });
    await expectRevision(ecs, 1, { ...inactive, deregisteredAt: /^\d{4}-/ });
    const deleting = { taskDefinitionArn: arn, status: 'DELETE_IN_PROGRESS' };
    await remove({ taskDefinitions: [deleting], failures: [] });
    await expectRevision(ecs, 1, deleting);
    await expectListed(ecs, { status: 'ACTIVE' });
  },
);

verified(
  'a deleted cluster accepts no service',
  ['ecs/task_definition_register_deregister_lifecycle'],
  async ({ call, register, rejects }) => {
    await register();
    await call('DeleteCluster', {}, { cluster: { clusterArn: CLUSTER } });
    await call('DescribeClusters', { clusters: ['main'] }, { clusters: [{ status: 'INACTIVE' }] });
    await rejects(
      'CreateService',
      { serviceName: 'web', taskDefinition: 'web', desiredCount: 0, launchType: 'EC2' },
      'ClusterNotFoundException: The referenced cluster was inactive.',
    );
  },
);

verified(
  'a deregistered revision keeps its number and cannot run',
  ['ecs/taskdef_revision_never_reused_after_deregister'],
  async (ecs) => {
    const { call, register, rejects } = ecs;
    const toContainer = (value: string) => ({
      command: [value],
      environment: [{ name: 'STEP', value }],
    });
    for (const value of ['a', 'b']) await register(FARGATE_SIZE, toContainer(value));
    await expectRevision(ecs, 1, { status: 'ACTIVE', containerDefinitions: [toContainer('a')] });
    await call('DeregisterTaskDefinition', { taskDefinition: 'web:1' });
    assert.equal((await register(FARGATE_SIZE)).revision, 3);
    await expectListed(ecs, { status: 'ACTIVE' }, 2, 3);
    await expectListed(ecs, { status: 'INACTIVE' }, 1);
    for (const taskDefinition of ['web:1', toRevisionArn(1)]) {
      const error = `${INVALID}: TaskDefinition is inactive`;
      await rejects('RunTask', { taskDefinition, ...ON_FARGATE }, error);
    }
    await call('ListTasks', {}, { taskArns: [] });
    const expected = { taskDefinitionArn: toRevisionArn(3), desiredStatus: 'RUNNING' };
    await ecs.describeTask(await ecs.run(ON_FARGATE, expected), expected);
  },
);

verified(
  'managed scaling can be changed',
  ['ecs/update_capacity_provider_changes_managed_scaling'],
  async ({ call }) => {
    const autoScalingGroupArn =
      'arn:aws:autoscaling:us-east-1:123456789012:autoScalingGroup:1f0c7a52-6a3e-4f0b-9d55-2b1e0c3d4a5b:autoScalingGroupName/hosts';
    const toProvider = (targetCapacity: number, maximumScalingStepSize: number, more = {}) => ({
      name: 'pool',
      autoScalingGroupProvider: {
        managedScaling: { status: 'ENABLED', targetCapacity, maximumScalingStepSize },
        ...more,
      },
    });
    const [before, after] = [toProvider(90, 1, { autoScalingGroupArn }), toProvider(60, 4)];
    const { capacityProviderArn } = (
      await call('CreateCapacityProvider', before, { capacityProvider: before })
    ).capacityProvider;
    await call('UpdateCapacityProvider', after);
    const request = { capacityProviders: [capacityProviderArn] };
    await call('DescribeCapacityProviders', request, { capacityProviders: [after] });
  },
);
