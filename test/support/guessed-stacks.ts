// Service stacks whose first placeholder does not work, or which fail whatever it is.

import type { Files } from './generated-project.ts';
import { createServiceResources } from './stack-folder.ts';

export const TEXT = { Type: 'String' };
export const VALUE = { Ref: 'Value' };

export const CLUSTER_STACK = {
  Resources: { Cluster: { Type: 'AWS::ECS::Cluster' } },
  Outputs: { Cluster: { Value: { Ref: 'Cluster' }, Export: { Name: 'cluster' } } },
};

/** Returns a template with one parameter, `Value`, and a service in the exported cluster. */
export function createImporter(
  declaration: object,
  { service, ...parts }: Parameters<typeof createServiceResources>[0] = {},
) {
  const { Cluster, ...Resources } = createServiceResources({
    ...parts,
    service: { Cluster: { 'Fn::ImportValue': 'cluster' }, ...service },
  });
  return { Parameters: { Value: { ...TEXT, ...declaration } }, Resources };
}

export const withModes = (...AllowedValues: string[]) =>
  createImporter({ AllowedValues }, { task: { NetworkMode: VALUE } });

export function toFiles(bodies: Record<string, object | string>): Files {
  const toText = (body: object | string) =>
    typeof body === 'string' ? body : JSON.stringify(body, null, 1);
  return Object.fromEntries(Object.entries(bodies).map(([path, body]) => [path, toText(body)]));
}
