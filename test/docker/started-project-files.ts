/** Writes the files of a project of `started-project.ts`. */
import { stringify } from 'yaml';
import { BASE, type Project, type Version } from './started-project.ts';

type Files = Record<string, string>;

interface Template {
  readonly Parameters?: object;
  readonly Resources: object;
  readonly Outputs?: object;
}

const ACCOUNT = '111122223333';
const REGISTRY = `${ACCOUNT}.dkr.ecr.eu-west-1.amazonaws.com`;
const OWN_REGISTRY = `\${AWS::AccountId}.dkr.ecr.\${AWS::Region}.amazonaws.com`;
const SUBNETS = ['subnet-0123456789abcdef0', 'subnet-0123456789abcdef1'];
const ELB = 'AWS::ElasticLoadBalancingV2';
const VPC = 'vpc-0123456789abcdef0';
const SHARED_RESOURCES = {
  Cluster: { Type: 'AWS::ECS::Cluster', Properties: { ClusterName: 'shop' } },
  Namespace: {
    Type: 'AWS::ServiceDiscovery::PrivateDnsNamespace',
    Properties: { Name: 'shop.test', Vpc: VPC },
  },
};
const SHARED_IDS = Object.keys(SHARED_RESOURCES);

/** The labels of the images, which their containers inherit. */
export const LABELS = { base: 'test.base', service: 'test.service', release: 'test.release' };

/** @param baseImage - a BusyBox image that only this project uses */
export function generateFiles(project: Project, baseImage: string, edited: Version): Files {
  const getVersion = (name: string) => (name === project.edited ? edited : BASE);
  const files: Files = {};
  for (const name of project.services) {
    files[`${name}/Dockerfile`] = toDockerfile(name, baseImage, getVersion(name));
    files[`${name}/start.sh`] = toProgram(project, name, getVersion(name));
    if (hasDefinitionFiles(project))
      Object.assign(files, toDefinitionFiles(project, name, getVersion(name)));
  }
  const { stacks, nested } = toTemplates(project, getVersion);
  if (project.delivery === 'a CDK asset') {
    files['cdk.json'] = '{ "app": "node app.js" }\n';
    files['app.js'] = toApp(project, stacks, nested);
    if (project.hasConfiguration) files['overcast-cfn.yml'] = stringify({ apps: { '.': {} } });
    return files;
  }
  for (const [name, template] of Object.entries({ ...stacks, ...nested }))
    files[`infra/${name}.yml`] = stringify(template, { aliasDuplicateObjects: false });
  files['.github/workflows/deploy.yml'] = toWorkflow(project, stacks);
  if (project.hasConfiguration) files['overcast-cfn.yml'] = toConfiguration(project, stacks);
  return files;
}

/** Returns the options that pass an image of the edited service, if the project's CI builds one. */
export function toImageOptions({ delivery, edited }: Project, image: string): string | undefined {
  if (delivery === '--image') return `--image ${REGISTRY}/${edited}:latest=${image}`;
  if (delivery !== 'an image parameter') return undefined;
  return `--parameter-overrides ${capitalize(edited)}Image=${image}`;
}

function hasDefinitionFiles({ delivery }: Project): boolean {
  return delivery === 'CodeDeploy' || delivery === 'a task definition file';
}

function callsPeer({ edited, needed }: Project, name: string): boolean {
  return name === edited && needed !== undefined;
}

function capitalize(name: string): string {
  return name.charAt(0).toUpperCase() + name.slice(1);
}

function toDockerfile(name: string, baseImage: string, version: Version): string {
  return `FROM ${baseImage}
LABEL ${LABELS.base}=${baseImage} ${LABELS.service}=${name} ${LABELS.release}=${version.release}
COPY start.sh /app/
CMD ["sh", "/app/start.sh"]
${version.instruction}
`;
}

function toProgram(project: Project, name: string, { firstLine, port }: Version): string {
  const checks = {
    'no secret': '',
    'an outside secret': 'test -n "$API_KEY"',
    'a rejected placeholder':
      'case $API_KEY in key_*) ;; *) echo "Error: API_KEY must start with key_" >&2; exit 1 ;; esac',
  };
  return `set -eu
${firstLine}
trap 'exit 0' TERM
mkdir -p /www
echo "$GREETING" >/www/health
${name === project.edited ? checks[project.secret] : ''}
${callsPeer(project, name) ? 'wget -q -O /dev/null "$PEER_URL/health"' : ''}
httpd -f -p ${port} -h /www &
wait
`;
}

function toTaskDefinition(project: Project, name: string, version: Version, Image: unknown) {
  const secret = `arn:aws:secretsmanager:eu-west-1:${ACCOUNT}:secret:${name}/api-key-AbCdEf`;
  const request = `wget -q -O /dev/null http://127.0.0.1:8080${version.healthPath}`;
  const HealthCheck = { Command: ['CMD-SHELL', request], Interval: 5, Retries: 2, StartPeriod: 5 };
  const variables = {
    ...version.variables,
    ...(callsPeer(project, name) && { PEER_URL: `http://${project.needed}.shop.test:8080` }),
  };
  const container = {
    Name: name,
    Image,
    ...(version.command && { Command: version.command }),
    Environment: Object.entries(variables).map(([Name, Value]) => ({ Name, Value })),
    ...(project.secret !== 'no secret' && { Secrets: [{ Name: 'API_KEY', ValueFrom: secret }] }),
    PortMappings: [{ ContainerPort: 8080 }],
    ...(!project.hasBalancer && { HealthCheck }),
  };
  return {
    Family: name,
    RequiresCompatibilities: ['FARGATE'],
    NetworkMode: 'awsvpc',
    Cpu: '256',
    Memory: '512',
    ExecutionRoleArn: `arn:aws:iam::${ACCOUNT}:role/execution`,
    ContainerDefinitions: [container],
  };
}

function toDefinitionFiles(project: Project, name: string, version: Version): Files {
  const definition = toTaskDefinition(project, name, version, `${REGISTRY}/${name}:latest`);
  const text = JSON.stringify(definition, null, 2).replace(/"\w+":/g, (key) =>
    key.replace(/\w/, (letter) => letter.toLowerCase()),
  );
  const Properties = {
    TaskDefinition: '<TASK_DEFINITION>',
    LoadBalancerInfo: { ContainerName: name, ContainerPort: 8080 },
  };
  const Resources = [{ TargetService: { Type: 'AWS::ECS::Service', Properties } }];
  return {
    [`deploy/${name}/taskdef.json`]: `${text}\n`,
    ...(project.delivery === 'CodeDeploy' && {
      [`deploy/${name}/appspec.yml`]: `version: 0.0\n${stringify({ Resources })}`,
    }),
  };
}

function toImage({ delivery }: Project, name: string): object {
  if (delivery === 'an image parameter') return { Ref: `${capitalize(name)}Image` };
  const image = delivery === 'a CDK asset' ? `assets:HASH_${name}` : `${name}:latest`;
  return { 'Fn::Sub': `${OWN_REGISTRY}/${image}` };
}

/** @param refer - returns a reference to a resource that all services share */
function toServiceResources(
  project: Project,
  name: string,
  version: Version,
  refer: (id: string) => object,
) {
  const id = capitalize(name);
  // A pipeline that deploys a file leaves the task definition of the template as it was.
  const own = hasDefinitionFiles(project) ? BASE : version;
  const target = {
    ContainerName: name,
    ContainerPort: 8080,
    TargetGroupArn: { Ref: `${id}Group` },
  };
  return {
    [`${id}Task`]: {
      Type: 'AWS::ECS::TaskDefinition',
      Properties: toTaskDefinition(project, name, own, toImage(project, name)),
    },
    [`${id}Service`]: {
      Type: 'AWS::ECS::Service',
      ...(project.hasBalancer && { DependsOn: `${id}Listener` }),
      Properties: {
        ServiceName: name,
        Cluster: refer('Cluster'),
        LaunchType: 'FARGATE',
        DesiredCount: project.delivery === 'a count of 0' ? 0 : 2,
        TaskDefinition: { Ref: `${id}Task` },
        NetworkConfiguration: {
          AwsvpcConfiguration: { AssignPublicIp: 'ENABLED', Subnets: SUBNETS },
        },
        ...(name === project.needed && {
          ServiceRegistries: [{ RegistryArn: { 'Fn::GetAtt': [`${id}Name`, 'Arn'] } }],
        }),
        ...(project.hasBalancer && { LoadBalancers: [target] }),
        ...(project.delivery === 'CodeDeploy' && { DeploymentController: { Type: 'CODE_DEPLOY' } }),
      },
    },
    ...(name === project.needed && {
      [`${id}Name`]: {
        Type: 'AWS::ServiceDiscovery::Service',
        Properties: {
          Name: name,
          NamespaceId: refer('Namespace'),
          DnsConfig: { DnsRecords: [{ Type: 'A', TTL: 10 }] },
        },
      },
    }),
    ...(project.hasBalancer && toBalancerResources(id, version)),
  };
}

export function toBalancerResources(id: string, { healthPath }: Version): object {
  return {
    [`${id}Balancer`]: { Type: `${ELB}::LoadBalancer`, Properties: { Subnets: SUBNETS } },
    [`${id}Group`]: {
      Type: `${ELB}::TargetGroup`,
      Properties: {
        Protocol: 'HTTP',
        Port: 8080,
        TargetType: 'ip',
        VpcId: VPC,
        HealthCheckPath: healthPath,
        HealthCheckIntervalSeconds: 5,
        HealthCheckTimeoutSeconds: 4,
        HealthyThresholdCount: 2,
      },
    },
    [`${id}Listener`]: {
      Type: `${ELB}::Listener`,
      Properties: {
        LoadBalancerArn: { Ref: `${id}Balancer` },
        Protocol: 'HTTP',
        Port: 80,
        DefaultActions: [{ Type: 'forward', TargetGroupArn: { Ref: `${id}Group` } }],
      },
    },
  };
}

type Templates = Record<string, Template>;

function toTemplates(
  project: Project,
  getVersion: (name: string) => Version,
): { stacks: Templates; nested: Templates } {
  const { services, layout } = project;
  const listImages = (names: readonly string[]) =>
    project.delivery === 'an image parameter' ? names.map((one) => `${capitalize(one)}Image`) : [];
  const declare = (names: readonly string[]) =>
    names.length > 0 && { Parameters: mapNames(names, () => ({ Type: 'String' })) };
  const toResources = (name: string, refer: (id: string) => object = (Ref) => ({ Ref })) =>
    toServiceResources(project, name, getVersion(name), refer);
  if (layout === 'several stacks') {
    const Outputs = mapNames(SHARED_IDS, (Ref) => ({
      Value: { Ref },
      Export: { Name: `shop-${Ref}` },
    }));
    const own = mapNames(services, (name) => ({
      ...declare(listImages([name])),
      Resources: toResources(name, (id) => ({ 'Fn::ImportValue': `shop-${id}` })),
    }));
    return { stacks: { shop: { Resources: SHARED_RESOURCES, Outputs }, ...own }, nested: {} };
  }
  const toNestedStack = (name: string) => ({
    [capitalize(name)]: {
      Type: 'AWS::CloudFormation::Stack',
      ...(project.delivery === 'a CDK asset' && { Metadata: { 'aws:asset:path': `${name}.yml` } }),
      Properties: {
        TemplateURL:
          project.delivery === 'a CDK asset'
            ? `https://s3.amazonaws.com/assets/HASH_${name}.yml`
            : `${name}.yml`,
        Parameters: mapNames([...SHARED_IDS, ...listImages([name])], (Ref) => ({ Ref })),
      },
    },
  });
  const isNested = layout === 'nested stacks';
  const parts = services.map((name) => (isNested ? toNestedStack(name) : toResources(name)));
  const Resources: object = Object.assign({}, SHARED_RESOURCES, ...parts);
  return {
    stacks: { shop: { ...declare(listImages(services)), Resources } },
    nested: mapNames(isNested ? services : [], (name) => ({
      ...declare([...SHARED_IDS, ...listImages([name])]),
      Resources: toResources(name),
    })),
  };
}

function mapNames<Value>(names: readonly string[], toValue: (name: string) => Value) {
  return Object.fromEntries(names.map((name) => [name, toValue(name)]));
}

function toWorkflow(project: Project, stacks: Templates): string {
  const tag = project.delivery === 'an image parameter' ? '$GITHUB_SHA' : 'latest';
  const builds = project.services.flatMap((name) => [
    `docker build -t "$REGISTRY/${name}:${tag}" ${name}`,
    `docker push "$REGISTRY/${name}:${tag}"`,
  ]);
  const deployments = Object.entries(stacks).flatMap(([name, { Parameters = {} }]) => {
    const values = Object.keys(Parameters).map(
      (key) => `${key}="$REGISTRY/${key.replace('Image', '').toLowerCase()}:${tag}"`,
    );
    const options = values.length === 0 ? '' : ` --parameter-overrides ${values.join(' ')}`;
    const deploy = (file: string) =>
      `aws cloudformation deploy --template-file ${file} --stack-name ${name}${options}`;
    if (project.layout !== 'nested stacks') return deploy(`infra/${name}.yml`);
    return [
      `aws cloudformation package --template-file infra/${name}.yml --s3-bucket templates --output-template-file packaged.yml`,
      deploy('packaged.yml'),
    ];
  });
  const steps = [
    { uses: 'actions/checkout@v4' },
    { run: [...builds, ...deployments, ''].join('\n') },
    ...project.services.flatMap((name) => toReleaseSteps(project, name)),
  ];
  const jobs = { deploy: { 'runs-on': 'ubuntu-latest', steps } };
  return stringify(
    { on: { push: { branches: ['main'] } }, env: { REGISTRY }, jobs },
    { lineWidth: 0 },
  );
}

function toReleaseSteps({ delivery, services }: Project, service: string): readonly object[] {
  const update = `aws ecs update-service --cluster shop --service ${service}`;
  const file = `deploy/${service}/taskdef.json`;
  const toAction = (more: object) => ({
    uses: 'aws-actions/amazon-ecs-deploy-task-definition@v2',
    with: { 'task-definition': file, cluster: 'shop', service, ...more },
  });
  switch (delivery) {
    case 'an image parameter':
      return [];
    case 'a count of 0':
      return [{ run: `${update} --desired-count 2 --force-new-deployment` }];
    case 'CodeDeploy':
      return [toAction({ 'codedeploy-appspec': `deploy/${service}/appspec.yml` })];
    case 'a task definition file':
      if (services.length === 2) return [toAction({})];
      return [
        { run: `aws ecs register-task-definition --cli-input-json file://${file}` },
        { run: `${update} --task-definition ${service}` },
      ];
    default:
      return [{ run: `${update} --force-new-deployment` }];
  }
}

function toConfiguration({ services }: Project, stacks: Templates): string {
  return stringify({
    stacks: mapNames(Object.keys(stacks), (name) => ({ template: `infra/${name}.yml` })),
    images: services.map((name) => ({ image: name, dockerfile: `${name}/Dockerfile` })),
  });
}

/** Like the CDK, the app copies each asset into the assembly, and tags it with its hash. */
export function toApp(
  { services }: Pick<Project, 'services'>,
  stacks: Templates,
  nested: Templates,
): string {
  return `const fs = require('fs');
const stacks = ${JSON.stringify(stacks, null, 2)};
const nested = ${JSON.stringify(nested, null, 2)};
const out = process.env.CDK_OUTDIR;
const hashes = {};
const dockerImages = {};
const write = (name, value) =>
  fs.writeFileSync(out + '/' + name, JSON.stringify(value, null, 1).replace(/HASH_(\\w+)/g, (_, key) => hashes[key]));
for (const name of ${JSON.stringify(services)}) {
  const content = fs.readdirSync(name).map((file) => fs.readFileSync(name + '/' + file, 'utf8'));
  const hash = require('crypto').createHash('sha256').update(content.join()).digest('hex');
  hashes[name] = hash;
  fs.cpSync(name, out + '/asset.' + hash, { recursive: true });
  const destinations = { current: { repositoryName: 'assets', imageTag: hash } };
  dockerImages[hash] = { displayName: name, source: { directory: 'asset.' + hash }, destinations };
}
const artifacts = { assets: { type: 'cdk:asset-manifest', properties: { file: 'assets.json' } } };
for (const name in stacks) {
  artifacts[name] = {
    type: 'aws:cloudformation:stack',
    environment: 'aws://unknown-account/unknown-region',
    properties: { templateFile: name + '.yml' },
    dependencies: name === 'shop' ? ['assets'] : ['assets', 'shop'],
  };
}
for (const [name, template] of Object.entries({ ...stacks, ...nested })) write(name + '.yml', template);
write('assets.json', { version: '36.0.0', dockerImages });
write('manifest.json', { version: '36.0.0', artifacts });
`;
}
