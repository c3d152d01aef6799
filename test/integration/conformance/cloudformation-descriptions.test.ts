import assert from 'node:assert/strict';
import { describe } from 'node:test';
import {
  buildParameter,
  cite,
  HANDLE,
  MINIMAL,
  pick,
  type SteppedStacks,
  toBody,
  toOutputs,
  toParameters,
  verify,
} from '../../support/stepped-stacks.ts';

type Members = Record<string, unknown>;

const toTags = (values: object) => ({
  Tags: Object.entries(values).map(([Key, Value]) => ({ Key, Value })),
});
const MISSING = 'Stack with id app does not exist';

async function listStacks(cfn: SteppedStacks, status: string) {
  const { StackSummaries } = await cfn.call('ListStacks', { StackStatusFilter: [status] });
  return pick(StackSummaries, 'StackName', 'StackId', 'StackStatus');
}

describe('Verified on AWS: descriptions of stacks', () => {
  verify(
    'a stack is described and listed from its creation to its deletion',
    cite(`create_in_progress_status describe_stacks_returns_created op_contract_describe_stacks
      describe_nonexistent_stack_error delete_nonexistent_stack list_stacks_includes_created
      list_stacks_deleted_filter list_stacks_status_filter_includes_deleted`),
    async (cfn) => {
      assert.deepEqual(await cfn.call('DeleteStack'), {});
      await cfn.refuse('DescribeStacks', {}, MISSING);
      const requestTime = new Date(cfn.account.world.nowMs).toISOString();
      const { StackId } = await cfn.call('CreateStack', toBody(MINIMAL));
      assert.match(StackId, /^arn:aws:cloudformation:us-east-1:123456789012:stack\/app\/./);
      assert.equal((await cfn.describe()).StackStatus, 'CREATE_IN_PROGRESS');
      assert.equal((await cfn.settle()).CreationTime, requestTime);
      const { Stacks } = await cfn.call('DescribeStacks', { StackName: undefined });
      const created = [['app', StackId, 'CREATE_COMPLETE']];
      assert.deepEqual(pick(Stacks, 'StackName', 'StackId', 'StackStatus'), created);
      assert.deepEqual(await listStacks(cfn, 'CREATE_COMPLETE'), created);
      await cfn.run('DeleteStack');
      await cfn.refuse('DescribeStacks', {}, MISSING);
      assert.deepEqual(await listStacks(cfn, 'CREATE_COMPLETE'), []);
      assert.deepEqual(await listStacks(cfn, 'DELETE_COMPLETE'), [
        ['app', StackId, 'DELETE_COMPLETE'],
      ]);
    },
  );

  verify(
    'a creation has five events, with the newest first',
    cite(
      'stack_events_ordering describe_stack_events_present stack_events_include_resource_status',
    ),
    async (cfn) => {
      const { StackId } = await cfn.create(MINIMAL);
      const events = (await cfn.call('DescribeStackEvents')).StackEvents;
      assert.deepEqual(
        pick(events, 'LogicalResourceId', 'ResourceStatus', 'ResourceStatusReason'),
        [
          ['app', 'CREATE_COMPLETE', undefined],
          ['Anchor', 'CREATE_COMPLETE', undefined],
          ['Anchor', 'CREATE_IN_PROGRESS', 'Resource creation Initiated'],
          ['Anchor', 'CREATE_IN_PROGRESS', undefined],
          ['app', 'CREATE_IN_PROGRESS', 'User Initiated'],
        ],
      );
      const list = (member: string) => pick(events, member).flat();
      assert.deepEqual(list('Timestamp'), list('Timestamp').sort().reverse());
      assert.equal(new Set(list('EventId')).size, 5);
      assert.deepEqual([...new Set(list('StackId'))], [StackId]);
      assert.deepEqual(
        pick([events[0], events[4]], 'ResourceType', 'PhysicalResourceId'),
        Array(2).fill(['AWS::CloudFormation::Stack', StackId]),
      );
    },
  );

  verify(
    'all operations describe a resource alike',
    cite('describe_stack_resource_single list_stack_resources stack_resource_status_and_listing'),
    async (cfn) => {
      const [Alerts, Jobs] = [{ Type: 'AWS::SNS::Topic' }, { Type: 'AWS::SQS::Queue' }];
      const Resources = { Alerts, Anchor: HANDLE, Jobs, Spare: HANDLE };
      await cfn.create({ Resources });
      const ids = await cfn.listIds();
      assert.equal(new Set(Object.values(ids).filter(Boolean)).size, 4);
      const expected = Object.entries(Resources).map(([id, { Type }]) => [
        id,
        Type,
        ids[id],
        'CREATE_COMPLETE',
      ]);
      const toRows = (items: Members[]) =>
        pick(items, 'LogicalResourceId', 'ResourceType', 'PhysicalResourceId', 'ResourceStatus');
      assert.deepEqual(
        toRows((await cfn.call('ListStackResources')).StackResourceSummaries),
        expected,
      );
      assert.deepEqual(toRows((await cfn.call('DescribeStackResources')).StackResources), expected);
      for (const row of expected) {
        const input = { LogicalResourceId: row[0] };
        const { StackResourceDetail } = await cfn.call('DescribeStackResource', input);
        const { StackResources } = await cfn.call('DescribeStackResources', input);
        assert.deepEqual(toRows([StackResourceDetail, ...StackResources]), [row, row]);
      }
    },
  );

  verify(
    'a list is repeatable and refuses an unknown token',
    cite('list_pagination_stability'),
    async (cfn) => {
      await cfn.create({ Resources: { Anchor: HANDLE, Spare: HANDLE } });
      await cfn.create(MINIMAL, { StackName: 'other' });
      for (const [action, member, key, expected] of [
        ['ListStacks', 'StackSummaries', 'StackName', ['app', 'other']],
        ['ListStackResources', 'StackResourceSummaries', 'LogicalResourceId', ['Anchor', 'Spare']],
      ] as const) {
        const page = await cfn.call(action);
        assert.deepEqual(pick(page[member], key).flat().sort(), expected);
        assert.deepEqual(await cfn.call(action), page);
        await cfn.refuse(action, { NextToken: 'page-two' }, 'page-two is not a valid NextToken');
      }
    },
  );

  verify(
    'outputs are described, and only a NoEcho parameter is masked',
    cite('stack_outputs_present parameter_no_echo'),
    async (cfn) => {
      const Parameters = {
        Token: { Type: 'String', Default: 'confidential', NoEcho: true },
        Stage: { Type: 'String', Default: 'beta' },
      };
      const Outputs = toOutputs({ Fixed: 'text', Url: { Ref: 'Anchor' } });
      const { parameters, outputs } = await cfn.create({ ...MINIMAL, Parameters, Outputs });
      assert.deepEqual(parameters, { Token: '****', Stage: 'beta' });
      assert.deepEqual(outputs, { Fixed: 'text', Url: (await cfn.listIds()).Anchor });
    },
  );

  verify(
    'an SSM parameter type has the ResolvedValue of the last operation, and lists are trimmed',
    'cloudformation__ssm/parameter_ssm_list_resolved_value_until_update, cloudformation__ssm/change_set_bootstrap_version_param_missing_rejected',
    async (cfn) => {
      const store = (Value: string) => ({
        Resources: {
          Hosts: {
            Type: 'AWS::SSM::Parameter',
            Properties: { Name: '/hosts', Type: 'StringList', Value },
          },
          Version: buildParameter('/cdk-bootstrap/shop/version', '25'),
        },
      });
      const template = {
        ...MINIMAL,
        Parameters: {
          Hosts: { Type: 'AWS::SSM::Parameter::Value<List<String>>', Default: '/hosts' },
          Ports: { Type: 'CommaDelimitedList', Default: '80 , 443' },
          Version: {
            Type: 'AWS::SSM::Parameter::Value<String>',
            Default: '/cdk-bootstrap/shop/version',
          },
        },
        Outputs: toOutputs({ All: { 'Fn::Join': ['+', { Ref: 'Hosts' }] } }),
      };
      const assertResolved = ({ Parameters }: { Parameters: Members[] }, hosts: string) =>
        assert.deepEqual(pick(Parameters, 'ParameterValue', 'ResolvedValue'), [
          ['/hosts', hosts],
          ['80,443', undefined],
          ['/cdk-bootstrap/shop/version', '25'],
        ]);
      await cfn.create(store('a,b'), { StackName: 'store' });
      assertResolved(await cfn.plan(template, { ChangeSetType: 'CREATE' }), 'a,b');
      await cfn.run('ExecuteChangeSet', { ChangeSetName: 'next' });
      await cfn.update(store('c,d'), { StackName: 'store' });
      assertResolved(await cfn.describe(), 'a,b');
      const Parameters = ['Hosts', 'Ports'].map((ParameterKey) => ({
        ParameterKey,
        UsePreviousValue: true,
      }));
      const updated = await cfn.update(template, { Parameters });
      assertResolved(updated, 'c,d');
      assert.equal(updated.outputs.All, 'c+d');
    },
  );

  verify(
    'an export is listed with its importers until its stack is deleted',
    cite('stack_export_value list_imports_reflects_export_consumers op_contract_list_imports'),
    async (cfn) => {
      const input = { ExportName: 'zone' };
      await cfn.refuse('ListImports', input, "Export 'zone' does not exist.");
      const Outputs = { Zone: { Value: 'north', Export: { Name: 'zone' } } };
      const { StackId } = await cfn.create({ ...MINIMAL, Outputs });
      const Copy = buildParameter('/copy', { 'Fn::ImportValue': 'zone' });
      await cfn.create({ Resources: { Copy } }, { StackName: 'reader' });
      assert.deepEqual((await cfn.call('ListExports')).Exports, [
        { ExportingStackId: StackId, Name: 'zone', Value: 'north' },
      ]);
      assert.deepEqual((await cfn.call('ListImports', input)).Imports, ['reader']);
      for (const StackName of ['reader', 'app']) await cfn.run('DeleteStack', { StackName });
      assert.deepEqual((await cfn.call('ListExports')).Exports, []);
    },
  );

  verify(
    'an update replaces the tags of a stack',
    cite('stack_tags_roundtrip tags_propagate_and_update'),
    async (cfn) => {
      const template = { Resources: { Alerts: { Type: 'AWS::SNS::Topic' } } };
      const [first, second] = [toTags({ team: 'a', tier: 'web' }), toTags({ team: 'b' })];
      assert.deepEqual((await cfn.create(template, first)).Tags, first.Tags);
      assert.deepEqual((await cfn.update(template, second)).Tags, second.Tags);
      await cfn.run('DeleteStack');
      await cfn.refuse('DescribeStacks', {}, MISSING);
      await cfn.refuse('UpdateStack', toBody(template), 'Stack [app] does not exist');
    },
  );

  verify(
    'a tag value is described in ASCII',
    cite('stack_tag_value_unicode_round_trip'),
    async (cfn) => {
      const { Tags, StackId } = await cfn.create(MINIMAL, toTags({ city: 'Köln 東京/1' }));
      assert.deepEqual({ Tags }, toTags({ city: 'K?ln ??/1' }));
      assert.deepEqual(await listStacks(cfn, 'CREATE_COMPLETE'), [
        ['app', StackId, 'CREATE_COMPLETE'],
      ]);
    },
  );
});

describe('Verified on AWS: descriptions of templates', () => {
  verify(
    'the processed template differs from the original only with a transform',
    cite('get_template_returns_body get_template_stages'),
    async (cfn) => {
      await cfn.create(MINIMAL);
      assert.deepEqual(await cfn.call('GetTemplate'), {
        ...toBody(MINIMAL),
        StagesAvailable: ['Original', 'Processed'],
      });
      const Outputs = toOutputs({ Json: { 'Fn::ToJsonString': { a: 'b' } } });
      const template = { Transform: 'AWS::LanguageExtensions', ...MINIMAL, Outputs };
      const StackName = 'expanded';
      await cfn.create(template, { StackName, Capabilities: ['CAPABILITY_AUTO_EXPAND'] });
      const read = async (TemplateStage: string) =>
        JSON.parse((await cfn.call('GetTemplate', { StackName, TemplateStage })).TemplateBody);
      assert.deepEqual(await read('Original'), template);
      assert.deepEqual((await read('Processed')).Outputs, toOutputs({ Json: '{"a":"b"}' }));
    },
  );

  verify(
    'the summary has the metadata with its scalars as strings',
    cite('template_interface_metadata_in_summary'),
    async (cfn) => {
      const build = (revision: unknown) => ({
        'AWS::CloudFormation::Interface': { ParameterGroups: [{ Parameters: ['Stage'] }] },
        Source: { revision },
      });
      const Parameters = { Stage: { Type: 'String', Default: 'beta' } };
      const { StackId } = await cfn.create(
        { ...MINIMAL, Parameters, Metadata: build(7) },
        toParameters({ Stage: 'live' }),
      );
      const summary = await cfn.call('GetTemplateSummary', { StackName: StackId });
      assert.deepEqual(JSON.parse(summary.Metadata), build('7'));
      assert.deepEqual(pick(summary.Parameters, 'ParameterKey', 'DefaultValue'), [
        ['Stage', 'beta'],
      ]);
    },
  );

  verify(
    'a plain template needs no parameters or capabilities',
    cite('validate_template_valid'),
    async (cfn) => {
      const { Parameters, Capabilities } = await cfn.call('ValidateTemplate', toBody(MINIMAL));
      assert.deepEqual([Parameters, Capabilities], [[], undefined]);
    },
  );

  verify(
    'validation describes a NoEcho parameter, but unlike AWS masks its default',
    cite('validate_template_returns_parameters'),
    async (cfn) => {
      const Token = { Type: 'String', Default: 'unset', Description: 'API token', NoEcho: true };
      const { Parameters } = await cfn.call(
        'ValidateTemplate',
        toBody({ ...MINIMAL, Parameters: { Token } }),
      );
      assert.deepEqual(pick(Parameters, 'ParameterKey', 'DefaultValue', 'Description', 'NoEcho'), [
        ['Token', '****', 'API token', true],
      ]);
    },
  );

  verify(
    'an unclosed brace is a YAML error at the end of the text',
    cite('op_contract_validate_template'),
    async (cfn) => {
      await cfn.refuse(
        'ValidateTemplate',
        toBody('{ some words'),
        'Template format error: YAML not well-formed. (line 1, column 13)',
      );
    },
  );
});
