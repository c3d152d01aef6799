import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatOrigins } from '../../../src/output/render/origin-text.ts';
import { createServiceResources, createStackFolder } from '../../support/stack-folder.ts';

const GROUP =
  'arn:aws:elasticloadbalancing:us-east-1:000000000000:targetgroup/api/0123456789abcdef';
const CASES = [
  {
    what: 'an invalid value',
    values: ['2', '3'],
    Resources: {
      Images: { Type: 'AWS::ECR::Repository', Properties: { RepositoryName: { Ref: 'Setting' } } },
    },
  },
  {
    what: 'the image of a container that is inferred to fail',
    values: ['nginx:1.26', 'nginx:1.27'],
    Resources: createServiceResources({
      container: { Image: { Ref: 'Setting' }, PortMappings: [{ ContainerPort: 3000 }] },
      service: {
        LoadBalancers: [{ ContainerName: 'api', ContainerPort: 3000, TargetGroupArn: GROUP }],
      },
    }),
  },
];

for (const { what, values, Resources } of CASES) {
  test(`an error names the parameter only if its default is ${what}`, async (t) => {
    const [Default, Setting = ''] = values;
    const template = { Parameters: { Setting: { Type: 'String', Default } }, Resources };
    const getOrigins = async (options = {}) => {
      const { diagnosis } = await createStackFolder(t).deploy(template, options);
      assert.equal(diagnosis[0]?.severity, 'error');
      return formatOrigins(diagnosis[0]) ?? '';
    };
    assert.match(await getOrigins(), /default of.*--parameter-overrides Setting=<value>/);
    assert.doesNotMatch(await getOrigins({ parameterOverrides: { Setting } }), /default of/);
  });
}
