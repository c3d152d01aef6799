import type { JsonObject, JsonValue } from '../../../base/common/index.ts';
import type { PreconditionFailure } from '../../../base/events/index.ts';
import type { FixCandidate } from '../../../base/findings/index.ts';
import type { ResourceSnapshot } from '../ecs/service-snapshot.ts';

const ENDPOINT = 'AWS::EC2::VPCEndpoint';

/** Adds every missing endpoint. An interface endpoint copies the network of an existing one. */
export function addVpcEndpoints(
  resources: readonly ResourceSnapshot[],
  failures: readonly PreconditionFailure[],
): readonly FixCandidate[] {
  const missing = failures.flatMap(({ endpoint }) => endpoint ?? []);
  const vpc = resources.find(({ physicalId }) => physicalId === missing[0]?.vpc);
  if (vpc === undefined) return [];
  const refer = (ids: JsonValue | undefined) =>
    resources
      .filter(({ physicalId }) => physicalId !== null && [ids].flat().includes(physicalId))
      .map(({ logicalId }) => ({ Ref: logicalId }));
  const tables = resources
    .filter(({ type }) => type === 'AWS::EC2::SubnetRouteTableAssociation')
    .filter(({ properties }) => missing.some(({ subnet }) => subnet === properties['SubnetId']))
    .map(({ properties }) => String(properties['RouteTableId']));
  const sibling = resources.find(
    ({ type, properties }) => type === ENDPOINT && properties['VpcEndpointType'] === 'Interface',
  );
  const services = [...new Set(missing.map(({ service }) => service))];
  if (sibling === undefined && services.some((service) => service !== 's3')) return [];
  const gateway: JsonObject = { VpcEndpointType: 'Gateway', RouteTableIds: refer(tables) };
  const withInterfaces: JsonObject = {
    VpcEndpointType: 'Interface',
    PrivateDnsEnabled: true,
    SubnetIds: refer(sibling?.properties['SubnetIds']),
    SecurityGroupIds: refer(sibling?.properties['SecurityGroupIds']),
  };
  const edits = services.map((service) => ({
    path: ['Resources', `${vpc.logicalId}${toPascalCase(service)}Endpoint`],
    value: {
      Type: ENDPOINT,
      Properties: {
        VpcId: { Ref: vpc.logicalId },
        ServiceName: { 'Fn::Sub': `com.amazonaws.\${AWS::Region}.${service}` },
        ...(service === 's3' ? gateway : withInterfaces),
      },
    },
  }));
  const noun = services.length === 1 ? 'a VPC endpoint' : 'VPC endpoints';
  return [{ summary: `Add ${noun} for ${services.join(' and ')}`, edits }];
}

function toPascalCase(service: string): string {
  return service.replace(/(?:^|\W)(\w)/g, (_, letter: string) => letter.toUpperCase());
}
