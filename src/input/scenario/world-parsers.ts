import { platforms } from './parse-image.ts';
import {
  createScenarioError,
  defineParser,
  documented,
  durationMs,
  listOf,
  mapOf,
  oneOf,
  shape,
  stringMatching,
  text,
  type ValueParser,
  wholeNumber,
} from './parsers.ts';

/** The types that `world.resources` can describe. */
const EXTERNAL_TYPES = [
  'AWS::CertificateManager::Certificate',
  'AWS::EC2::NatGateway',
  'AWS::EC2::Route',
  'AWS::EC2::RouteTable',
  'AWS::EC2::SecurityGroup',
  'AWS::EC2::SecurityGroupVpcAssociation',
  'AWS::EC2::Subnet',
  'AWS::EC2::SubnetRouteTableAssociation',
  'AWS::EC2::VPCEndpoint',
  'AWS::ECR::PullThroughCacheRule',
  'AWS::ECR::RegistryPolicy',
  'AWS::ECR::Repository',
  'AWS::ElasticLoadBalancingV2::Listener',
  'AWS::ElasticLoadBalancingV2::ListenerRule',
  'AWS::ElasticLoadBalancingV2::LoadBalancer',
  'AWS::ElasticLoadBalancingV2::TargetGroup',
  'AWS::IAM::ManagedPolicy',
  'AWS::IAM::Role',
  'AWS::KMS::Key',
  'AWS::RDS::DBCluster',
  'AWS::RDS::DBInstance',
  'AWS::SecretsManager::ResourcePolicy',
];

const count = wholeNumber(0);
const names = listOf(text);

const keysAndValues = mapOf(text);
const secret = defineParser(
  { anyOf: [text.schema, keysAndValues.schema, { const: true }] },
  (node) => {
    if (typeof node.value !== 'string' && node.value !== true) keysAndValues(node);
  },
);

/** Earlier parameter values: a list that starts at version 1, or a mapping by version. */
const byVersion = {
  type: 'object',
  patternProperties: { '^[1-9]\\d*$': text.schema },
  additionalProperties: false,
};
const versions = defineParser({ anyOf: [names.schema, byVersion] }, (node) => {
  if (Array.isArray(node.value)) return void names(node);
  mapOf(text)(node);
  if (typeof node.value !== 'object' || node.value === null) return;
  const invalidKey = Object.keys(node.value).find((key) => !/^[1-9]\d*$/.test(key));
  if (invalidKey !== undefined) {
    throw createScenarioError(
      node,
      `has the invalid version "${invalidKey}"`,
      'Use version numbers starting at 1.',
    );
  }
});

const key = documented('The ARN of the customer managed KMS key.', text);

const typed = shape(
  { type: oneOf('String', 'StringList', 'SecureString'), value: text, versions, key },
  ['value'],
);
const ssmParameter = defineParser({ anyOf: [text.schema, typed.schema] }, (node) => {
  if (typeof node.value === 'object' && node.value !== null) typed(node);
  else text(node);
});

const instances = shape(
  {
    cluster: documented('The name or logical ID of the cluster.', text),
    count: documented('The number of instances. Defaults to 1.', count),
    cpu: documented('CPU units per instance.', count),
    memory: documented('Memory per instance, in MiB.', count),
    group: documented('The capacity provider that uses these instances.', text),
    registers: documented('A different cluster that the instances mistakenly register with.', text),
    attributes: documented('Attributes for placement constraints.', keysAndValues),
    volume_plugins: documented('Docker volume drivers in addition to local.', names),
  },
  ['cluster'],
);

const cluster = shape({
  capacity_providers: documented('All capacity providers of the cluster.', names),
  default_strategy: documented(
    'The strategy of a service that has neither a launch type nor a strategy.',
    listOf(shape({ provider: text, weight: count, base: count }, ['provider'])),
  ),
});

const runningTasks = shape({ cluster: text, task_definition: text, count, started_by: text }, [
  'cluster',
  'task_definition',
]);

const alarmState = shape(
  {
    during: documented(
      'Limits the state to a stack create or update. With before, it applies from the start of any operation.',
      oneOf('before', 'create', 'update'),
    ),
    after: documented('The time since the start of the operation.', durationMs),
    state: oneOf('OK', 'ALARM', 'INSUFFICIENT_DATA'),
  },
  ['state'],
);

const outcome = oneOf('success', 'failed', 'never');

/** One outcome for all custom resource requests, or one per request type. */
const byRequest = shape({ Create: outcome, Update: outcome, Delete: outcome });
const outcomes = defineParser({ anyOf: [outcome.schema, byRequest.schema] }, (node) => {
  if (typeof node.value === 'string') outcome(node);
  else byRequest(node);
});

const responsesByResource = (responds: ValueParser<unknown>) =>
  mapOf(shape({ responds, after: durationMs }, ['responds']));

const properties = mapOf(defineParser({}, () => undefined));
const resources = shape(
  Object.fromEntries(EXTERNAL_TYPES.map((type) => [type, mapOf(properties)])),
);

const missing = shape({
  certificates: names,
  clusters: names,
  exports: names,
  images: names,
  hosted_zones: names,
  listener_rules: names,
  listeners: names,
  load_balancers: names,
  log_groups: names,
  policies: names,
  roles: names,
  secrets: names,
  security_groups: names,
  ssm: names,
  stacks: names,
  subnets: names,
  target_groups: names,
});

const runningService = shape({
  task_definition: text,
  desired_count: count,
  running_count: count,
  images: documented('Images by container.', keysAndValues),
  digests: documented('Image digests by container.', keysAndValues),
  released: documented(
    "The settings that differ from the stack's revision, such as web/image.",
    names,
  ),
});

const deployedStack = shape(
  {
    name: documented('The name of the stack, if the key is its alias.', text),
    status: documented('The stack status. Defaults to CREATE_COMPLETE.', text),
    parameters: documented('Parameter values, except NoEcho ones.', keysAndValues),
    ssm: documented('The values of SSM parameters at the last deployment.', keysAndValues),
    tags: keysAndValues,
    template: documented('The text of the template.', text),
    nested: documented('The text of nested templates by URL.', keysAndValues),
    resources: documented(
      'Physical IDs by path, such as Service or Nested/Service.',
      keysAndValues,
    ),
    services: documented('What each service runs, by path.', mapOf(runningService)),
    attached: documented(
      'The rules of security groups and the capacity providers of clusters, by path.',
      mapOf(
        shape({
          ingress: listOf(properties),
          egress: listOf(properties),
          capacity_providers: names,
          default_providers: names,
        }),
      ),
    ),
    deleted: documented('The paths of resources that were deleted outside CloudFormation.', names),
  },
  ['template'],
);

export const ROLE_ARN = /^arn:aws[a-z-]*:iam::\d{12}:role\/([!-~]+\/)?[\w+=,.@-]{1,64}$/;

const roleAnswer = shape(
  {
    action: text,
    resource: documented('The ARN, with * for what only the deployment determines.', text),
    passed_to: documented('The service to which a role is passed.', text),
    context: documented('The condition keys that the template states.', mapOf(text)),
    of: documented('A deployed resource, as <stack>/<logical ID>.', text),
    arn: documented('The ARN of that resource.', text),
    decision: oneOf(
      'allowed',
      'unknown',
      'ungranted',
      'implicit',
      'explicit',
      'boundary',
      'organization',
    ),
  },
  ['action', 'resource', 'decision'],
);

const deployingRole = shape({
  stacks: documented('The stacks that the role deploys.', names),
  kind: oneOf('service', 'caller', 'untrusted', 'missing'),
  answers: documented("The results of IAM's policy simulation.", listOf(roleAnswer)),
});

/** Validates the sections of `world` without converting their values. */
export const WORLD_PARSERS: { readonly [key: string]: ValueParser<unknown> } = {
  subnets: documented(
    'Egress by subnet ID: internet gateway (public), NAT (nat), or none (isolated).',
    mapOf(oneOf('public', 'nat', 'isolated')),
  ),
  subnet_metadata: documented(
    'The Availability Zone and the number of free IP addresses of existing subnets, by ID.',
    mapOf(shape({ zone: text, free_addresses: count })),
  ),
  vpc_dns: documented(
    'The DNS attributes of existing VPCs that use the Amazon resolver, by ID. Both default to true.',
    mapOf(shape({ support: oneOf(true, false), hostnames: oneOf(true, false) })),
  ),
  vpc_cidr: documented(
    'The CIDR block of the VPC.',
    stringMatching(/^(\d{1,3}\.){3}\d{1,3}\/\d{1,2}$/, 'a CIDR block', '10.20.0.0/16'),
  ),
  instances: documented('The complete list of container instances.', listOf(instances)),
  clusters: documented('Existing clusters by name.', mapOf(cluster)),
  image_platforms: documented('The platforms in the registry, by image.', mapOf(platforms)),
  running_tasks: documented('Running tasks that do not belong to a service.', listOf(runningTasks)),
  log_groups: documented('The names of existing log groups.', names),
  secrets: documented(
    'Secrets by name. Each is a string, a mapping of JSON keys to strings, or true if its content is unknown.',
    mapOf(secret),
  ),
  secret_metadata: documented(
    'The key and the staging labels of existing secrets, by name.',
    mapOf(shape({ key, stages: names })),
  ),
  ssm: documented('SSM parameters by name.', mapOf(ssmParameter)),
  buckets: documented('The names of existing buckets.', names),
  not_empty: documented('The logical IDs of buckets and repositories that are not empty.', names),
  service_linked_roles: documented(
    'Services whose service-linked role exists, such as ecs.',
    names,
  ),
  importers: documented('The importing stacks by export name.', mapOf(names)),
  functions: documented(
    'Responses by the logical ID of a function or topic.',
    responsesByResource(outcomes),
  ),
  pauses: documented(
    'Responses to deployment pauses by the logical ID of a service.',
    responsesByResource(outcome),
  ),
  signals: documented('The number of signals received, by logical ID.', mapOf(count)),
  alarms: documented('State changes over time, by alarm.', mapOf(listOf(alarmState))),
  create_times: documented('Creation times by logical ID.', mapOf(durationMs)),
  artifacts: documented('Local files by s3://bucket/key or nested template URL.', mapOf(text)),
  exports: documented('The values of exports from other stacks, by name.', keysAndValues),
  resources: documented('The properties of network and IAM resources, by type and ID.', resources),
  deploying_roles: documented('What the roles that deploy may do, by ARN.', mapOf(deployingRole)),
  missing: documented(
    'What does not exist. With this key, instances, log_groups, secrets and ssm are not complete lists.',
    missing,
  ),
  unchecked: documented(
    'What --from-aws did not check, with any IAM action to grant. It does not affect the verdict.',
    listOf(shape({ subject: text, reason: text, action: text }, ['subject', 'reason'])),
  ),
  split_rules: documented(
    'The weights by target group of each production listener rule that forwards to several.',
    mapOf(mapOf(count)),
  ),
  taken: documented(
    'Names in use outside the stacks: the exporting stack by export name, and the naming properties of resources by type.',
    shape({ exports: keysAndValues, resources: mapOf(listOf(keysAndValues)) }),
  ),
  unread: documented(
    'Reads that failed in deploy --from-aws. Any entry prevents the verdict stable.',
    shape({ exports: names, stacks: names, resources: names }),
  ),
  rolled_back: documented('The stacks in ROLLBACK_COMPLETE.', names),
  stacks: documented(
    'Deployed stacks by name. They are the base of the update.',
    mapOf(deployedStack),
  ),
};
