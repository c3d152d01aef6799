import { defineFailure } from '../../../base/common/index.ts';
import type { ResourceDefinition } from '../definition.ts';
import { TRUST_HINT } from '../generic/rules.ts';

const DESTINATIONS = ['S3', 'ExtendedS3', 'Redshift', 'HttpEndpoint'];

const DELIVERY_ROLE_UNTRUSTED = defineFailure(
  'delivery-role-untrusted',
  'Firehose is unable to assume role {role}. Please check the role provided.',
  { variants: /is unable to assume role/, hint: TRUST_HINT },
);

export const firehoseDeliveryStream: ResourceDefinition = {
  type: 'AWS::KinesisFirehose::DeliveryStream',
  serviceRole: {
    paths: DESTINATIONS.map((name) => `${name}DestinationConfiguration.RoleARN`),
    service: 'firehose',
    failure: (role) => DELIVERY_ROLE_UNTRUSTED.create({ role }),
  },
  failures: [DELIVERY_ROLE_UNTRUSTED],
};
