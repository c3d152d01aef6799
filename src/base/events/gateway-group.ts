const SUFFIX = '/gateway-connector';

/** A gateway manages its own target groups, so its service's ARN with a suffix stands for them. */
export function toGatewayGroup(serviceArn: string): string {
  return `${serviceArn}${SUFFIX}`;
}

export function isGatewayGroup(group: string): boolean {
  return group.split(':')[2] === 'ecs' && group.endsWith(SUFFIX);
}
