/** Generates projects of one web service with a database, which state nothing about their image. */
import { stringify } from 'yaml';
import { BASE } from './started-project.ts';
import { toApp, toBalancerResources } from './started-project-files.ts';

const REGISTRY = `\${AWS::AccountId}.dkr.ecr.\${AWS::Region}.amazonaws.com`;

export const IMAGES = {
  'a literal': '111122223333.dkr.ecr.us-east-1.amazonaws.com/web:latest',
  'a parameter': { Ref: 'Image' },
  "the stack's repository": { 'Fn::Sub': `\${Repository.RepositoryUri}:latest` },
  'an import': { 'Fn::Join': [':', [{ 'Fn::ImportValue': 'shop-Repository' }, 'latest']] },
  'a CDK asset': { 'Fn::Sub': `${REGISTRY}/assets:HASH_web` },
};

export interface Project {
  readonly naming: keyof typeof IMAGES;
  /** What the stack `shop` has. The stack `web` has the rest. */
  readonly shared: readonly string[];
  /** Omits the load balancer. */
  readonly isDirect?: boolean;
  readonly image?: string;
  /** Passes the password to both stacks as a NoEcho parameter. */
  readonly isHidden?: boolean;
  /** Puts the task definition in a third stack. */
  readonly hasTaskStack?: boolean;
}

/** The page has the version and the number of rows. Only the first version writes a row. */
export function toProgram(version: string, firstLine = ''): string {
  return `set -e
${firstLine}
test -n "$API_KEY"
${version === 'first' ? `psql -c 'create table if not exists orders as select 1 as id'` : ''}
mkdir /www && cd /www && touch health
rows=$(psql -Atc 'select count(*) from orders')
echo "${version} $rows" > index.html
trap 'exit 0' TERM
python3 -m http.server 8080 2>/dev/null & wait
`;
}

export function generateFiles(project: Project, baseImage: string): Record<string, string> {
  const stacks = toTemplates(project);
  const files = {
    '.gitignore': 'cdk.out\n',
    'web/Dockerfile': `FROM ${baseImage}\nCOPY start.sh /\nENTRYPOINT ["sh", "/start.sh"]\n`,
    'web/start.sh': toProgram('first'),
  };
  return project.naming === 'a CDK asset'
    ? {
        ...files,
        'cdk.json': '{ "app": "node app.js" }',
        'app.js': toApp({ services: ['web'] }, stacks, {}),
      }
    : {
        ...files,
        ...Object.fromEntries(
          Object.entries(stacks).map(([name, one]) => [`${name}.yml`, toYaml(one)]),
        ),
      };
}

const toYaml = (template: object) => stringify(template, { aliasDuplicateObjects: false });

function toTemplates({ naming, shared, isDirect, image, hasTaskStack, isHidden }: Project) {
  const password = isHidden ? { Ref: 'Password' } : 'test-password';
  const hidden = isHidden ? { Password: { Type: 'String', NoEcho: true } } : {};
  const shop = {
    Parameters: hidden,
    Resources: { Logs: { Type: 'AWS::Logs::LogGroup' } },
    Outputs: {},
  };
  const own = {};
  const add = (name: string, resources: object, Value: object) => {
    const isShared = shared.includes(name) || (name === 'Repository' && naming === 'an import');
    Object.assign(isShared ? shop.Resources : own, resources);
    if (!isShared) return Value;
    shop.Outputs[name] = { Value, Export: { Name: `shop-${name}` } };
    return { 'Fn::ImportValue': `shop-${name}` };
  };
  if (naming === 'an import' || naming === "the stack's repository") {
    const Repository = {
      Type: 'AWS::ECR::Repository',
      Properties: { RepositoryName: 'web', EmptyOnDelete: true },
    };
    add('Repository', { Repository }, { 'Fn::GetAtt': ['Repository', 'RepositoryUri'] });
  }
  const Database = {
    Type: 'AWS::RDS::DBInstance',
    DeletionPolicy: 'Delete',
    Properties: {
      Engine: 'postgres',
      EngineVersion: '15',
      DBInstanceClass: 'db.t3.micro',
      AllocatedStorage: '20',
      DBName: 'shop',
      MasterUsername: 'shop',
      MasterUserPassword: password,
    },
  };
  const PGHOST = add('Database', { Database }, { 'Fn::GetAtt': ['Database', 'Endpoint.Address'] });
  const TargetGroupArn =
    !isDirect && add('Balancer', toBalancerResources('Web', BASE), { Ref: 'WebGroup' });
  const variables = { PGHOST, PGUSER: 'shop', PGPASSWORD: password };
  const container = {
    Name: 'web',
    Image: image ?? IMAGES[naming],
    PortMappings: [{ ContainerPort: 8080 }],
    Environment: Object.entries(variables).map(([Name, Value]) => ({ Name, Value })),
    Secrets: [{ Name: 'API_KEY', ValueFrom: '/shop/api-key' }],
  };
  const Resources = {
    ...own,
    Cluster: { Type: 'AWS::ECS::Cluster' },
    Task: {
      Type: 'AWS::ECS::TaskDefinition',
      Properties: {
        RequiresCompatibilities: ['FARGATE'],
        NetworkMode: 'awsvpc',
        Cpu: '1024',
        Memory: '2048',
        ExecutionRoleArn: { 'Fn::Sub': `arn:aws:iam::\${AWS::AccountId}:role/execution` },
        ContainerDefinitions: [container],
      },
    },
    Web: {
      Type: 'AWS::ECS::Service',
      ...('WebListener' in own && { DependsOn: 'WebListener' }),
      Properties: {
        Cluster: { Ref: 'Cluster' },
        LaunchType: 'FARGATE',
        TaskDefinition: hasTaskStack ? { 'Fn::ImportValue': 'task' } : { Ref: 'Task' },
        NetworkConfiguration: {
          AwsvpcConfiguration: { AssignPublicIp: 'ENABLED', Subnets: ['subnet-0123456789abcdef0'] },
        },
        ...(TargetGroupArn && {
          HealthCheckGracePeriodSeconds: 60,
          LoadBalancers: [{ ContainerName: 'web', ContainerPort: 8080, TargetGroupArn }],
        }),
      },
    },
  };
  const Parameters = { ...hidden, ...(naming === 'a parameter' && { Image: { Type: 'String' } }) };
  if (!hasTaskStack) return { shop, web: { Parameters, Resources } };
  const { Task, ...rest } = Resources;
  const Outputs = { Task: { Value: { Ref: 'Task' }, Export: { Name: 'task' } } };
  return { shop, task: { Parameters, Resources: { Task }, Outputs }, web: { Resources: rest } };
}
