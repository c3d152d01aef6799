import { asString, formatArn } from '../../../base/common/index.ts';
import type { AttributeGenerator, ResourceDefinition } from '../definition.ts';
import { uniqueBy } from '../generic/rules.ts';

/**
 * Generates ARNs such as `…:mesh/<mesh>/virtualNode/<name>`. Braces in `path` refer to properties.
 * Source: Service Authorization Reference.
 */
function createArnGenerator(path: string): AttributeGenerator {
  return ({ desired, name, env }) => {
    const owner = path.replace(/\{(\w+)\}/, (_, property) => asString(desired[property]) ?? '');
    const mesh = asString(desired['MeshName']) ?? '';
    return { Arn: formatArn('appmesh', env, `mesh/${mesh}/${owner}/${name}`) };
  };
}

export const appmeshDefinitions: readonly ResourceDefinition[] = [
  {
    type: 'AWS::AppMesh::GatewayRoute',
    attributes: createArnGenerator('virtualGateway/{VirtualGatewayName}/gatewayRoute'),
  },
  {
    type: 'AWS::AppMesh::Mesh',
    attributes: ({ name, env }) => ({ Arn: formatArn('appmesh', env, `mesh/${name}`) }),
    unique: uniqueBy('region', 'MeshName'),
  },
  {
    type: 'AWS::AppMesh::Route',
    attributes: createArnGenerator('virtualRouter/{VirtualRouterName}/route'),
    unique: uniqueBy('region', 'MeshName', 'VirtualRouterName', 'RouteName'),
  },
  { type: 'AWS::AppMesh::VirtualGateway', attributes: createArnGenerator('virtualGateway') },
  {
    type: 'AWS::AppMesh::VirtualNode',
    attributes: createArnGenerator('virtualNode'),
    unique: uniqueBy('region', 'MeshName', 'VirtualNodeName'),
  },
  {
    type: 'AWS::AppMesh::VirtualRouter',
    attributes: createArnGenerator('virtualRouter'),
    unique: uniqueBy('region', 'MeshName', 'VirtualRouterName'),
  },
  {
    type: 'AWS::AppMesh::VirtualService',
    attributes: createArnGenerator('virtualService'),
    unique: uniqueBy('region', 'MeshName', 'VirtualServiceName'),
  },
];
