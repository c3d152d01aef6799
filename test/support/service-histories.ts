// Generates the histories of one service, and says what each of their deployments must answer.
// The model knows only what the containers do. It shares no code with the judgment.

import assert from 'node:assert/strict';
import type { ResultDocument } from '../../src/output/result/index.ts';
import { createChooser } from './generated-project.ts';
import type { Run } from './virtual-engine.ts';

/** What the container at a position does, and whether the version works. */
export const PROGRAMS = {
  sound: { works: true, run: (): Run => ({}) },
  slow: { works: true, run: (): Run => ({ healthyAfter: 7 }) },
  once: { works: true, run: (at: number): Run => (at === 0 ? { exitsAfter: 12 } : {}) },
  worker: { works: true, run: (): Run => ({ exitsAfter: 50, exitCode: 0 }) },
  early: { works: false, run: (): Run => ({ exitsAfter: 0.5 }) },
  late: { works: false, run: (): Run => ({ exitsAfter: 8 }) },
  later: { works: false, run: (): Run => ({ exitsAfter: 25 }) },
  /** It passes its first watch, so the generated histories leave it out. */
  latest: { works: false, run: (): Run => ({ exitsAfter: 45 }) },
  clean: { works: false, run: (): Run => ({ exitsAfter: 14, exitCode: 0 }) },
  lacking: { works: false, run: (): Run => ({ exitsAfter: 14, isExcused: true }) },
  /** These two work if nothing checks them. */
  relapsing: { works: 'unchecked', run: (): Run => ({ breaksAfter: 10 }) },
  locked: {
    works: 'unchecked',
    run: (at: number): Run =>
      at === 0 ? { exitsAfter: 12 } : { healthyAfter: Number.POSITIVE_INFINITY },
  },
} as const;

export type Program = keyof typeof PROGRAMS;

export interface Service {
  readonly check: 'none' | 'container' | 'target' | 'app-runner';
  readonly hasSidecar: boolean;
  readonly count: number;
}

/** The containers of such a template work, and AWS cannot start its tasks. */
export const FAULTS = { route: 'TASK-CANNOT-REACH', permission: 'TASK-NOT-ALLOWED' } as const;

export type Fault = keyof typeof FAULTS;

export interface Step {
  readonly fault?: Fault | undefined;
  /** How the command treats the NoEcho user of a named database. Absent if the template has none. */
  readonly login?: 'given' | 'omitted' | 'omitted, with --invent';
  /** What happens before the deployment. */
  readonly before: 'nothing' | 'wait' | 'stop' | 'kill' | 'break' | 'kill, stop';
  /** An edit changes the image under its name. An update changes the task definition. */
  readonly change: 'nothing' | 'output' | 'edit' | 'update';
  readonly program: Program;
  readonly watch: 'default' | 'skipped' | 'long';
  readonly signal?: { readonly name: 'SIGINT' | 'SIGKILL'; readonly afterSeconds: number };
}

export function generateHistory(seed: number): { service: Service; steps: readonly Step[] } {
  const { one } = createChooser(seed);
  const check = (['none', 'container', 'target', 'app-runner'] as const)[seed % 4] ?? 'none';
  const isEcs = check !== 'app-runner';
  const service = {
    check,
    hasSidecar: isEcs && one([true, false, false]),
    count: isEcs ? one([1, 1, 1, 2, 2, 3, 0]) : 1,
  };
  // A deployment of App Runner takes longer than a worker runs.
  const programs = Object.keys(PROGRAMS).filter(
    (name) => name !== 'latest' && (isEcs || name !== 'worker'),
  );
  const steps = Array.from({ length: one([3, 4, 5]) }, (): Step => {
    const name = one([undefined, undefined, undefined, undefined, 'SIGINT', 'SIGKILL'] as const);
    return {
      before: one(['nothing', 'nothing', 'wait', 'stop', 'kill', 'break', 'kill, stop'] as const),
      change: one(['nothing', 'nothing', 'output', 'edit', 'edit', 'update'] as const),
      program: one(['sound', 'sound', 'sound', ...programs] as Program[]),
      watch: one(['default', 'default', 'default', 'default', 'skipped', 'long'] as const),
      ...(name && { signal: { name, afterSeconds: one([6, 10, 17]) } }),
    };
  });
  return { service, steps };
}

/** Gives some templates of a history a fault, which stays for some steps. */
export function generateFaultyHistory(seed: number): ReturnType<typeof generateHistory> {
  const { one } = createChooser(seed);
  const { service, steps } = generateHistory(4 * seed + (seed % 3));
  let fault: Fault | undefined;
  const faulty = [...steps, ...steps].map((step): Step => {
    fault = one([fault, fault, undefined, 'route', 'permission']);
    return {
      ...step,
      program: one(['sound', 'sound', 'slow', step.program]),
      watch: one([step.watch, step.watch, 'skipped']),
      login: one(['given', 'given', 'omitted', 'omitted, with --invent']),
      fault,
    };
  });
  return { service: { ...service, count: service.count || 1 }, steps: faulty };
}

function works(program: Program, { check }: Service): boolean {
  const { works: when } = PROGRAMS[program];
  return when === 'unchecked' ? check === 'none' : when;
}

export interface Answer {
  /** Undefined if the command was killed. */
  readonly code: number | undefined;
  readonly result: ResultDocument | undefined;
  readonly program: Program;
  readonly isSignaled: boolean;
  /** Whether a container of the program has crashed during the command. */
  readonly hasCrashed: boolean;
  /** The containers of the program that run and pass their check. */
  readonly readyCount: number;
}

/** @param steps - The history up to the deployment that has answered */
export function assertAnswer(service: Service, steps: readonly Step[], answer: Answer): void {
  const { code, result, program, isSignaled, hasCrashed, readyCount } = answer;
  const { diagnosis = [] } = result ?? {};
  const story = JSON.stringify([service, ...steps, code, diagnosis.map(({ title }) => title)]);
  const isSound = service.count === 0 || works(program, service);
  const { fault, watch } = steps.at(-1) ?? {};
  assert.ok(
    diagnosis.every(({ logicalId }) => logicalId !== 'Data'),
    `It takes an equal value for a change: ${story}`,
  );
  if (fault && watch !== 'skipped' && code !== undefined && code !== 130) {
    const isNamed = diagnosis.some((one) => one.code === FAULTS[fault] && one.severity === 'error');
    assert.ok(isNamed && code !== 0, `It has lost the fault: ${story}`);
    if (isSound && !isSignaled) assert.deepEqual([code, readyCount], [3, service.count], story);
    return;
  }
  if (code === 0) {
    const isWaived = (isSignaled && !hasCrashed) || watch === 'skipped';
    assert.ok(readyCount >= service.count, `It passes without its tasks: ${story}`);
    assert.ok(isSound || isWaived, `It passes although it fails: ${story}`);
    assert.ok(
      diagnosis.every(({ severity }) => severity !== 'error'),
      `It passes with an error: ${story}`,
    );
  } else assert.ok(!isSound || isSignaled, `It fails although it works: ${story}`);
  if (program === 'lacking' && code && !isSignaled) assert.equal(code, 5, story);
}

const TRUST = {
  Effect: 'Allow',
  Principal: { Service: 'ecs-tasks.amazonaws.com' },
  Action: 'sts:AssumeRole',
};
const CAUSES = {
  route: {
    Vpc: { Type: 'AWS::EC2::VPC', Properties: { CidrBlock: '10.0.0.0/16' } },
    Subnet: {
      Type: 'AWS::EC2::Subnet',
      Properties: { VpcId: { Ref: 'Vpc' }, CidrBlock: '10.0.0.0/24' },
    },
  },
  permission: {
    Key: { Type: 'AWS::SecretsManager::Secret', Properties: { GenerateSecretString: {} } },
    Role: {
      Type: 'AWS::IAM::Role',
      Properties: { AssumeRolePolicyDocument: { Statement: [TRUST] } },
    },
  },
};

const DATABASE = {
  Type: 'AWS::RDS::DBInstance',
  DeletionPolicy: 'Delete',
  Properties: {
    DBInstanceIdentifier: 'orders',
    Engine: 'postgres',
    DBInstanceClass: 'db.t3.micro',
    AllocatedStorage: '20',
    MasterUsername: { Ref: 'Login' },
    ManageMasterUserPassword: true,
  },
};

export function toTemplate(
  { check, hasSidecar, count }: Service,
  image: string,
  output: string,
  { fault, login }: Pick<Step, 'fault' | 'login'> = {},
): string {
  const Outputs = { Name: { Value: output } };
  if (check === 'app-runner') {
    const ImageRepository = {
      ImageIdentifier: image,
      ImageRepositoryType: 'ECR_PUBLIC',
      ImageConfiguration: { Port: '80' },
    };
    const Properties = {
      SourceConfiguration: { ImageRepository },
      HealthCheckConfiguration: { Protocol: 'HTTP' },
    };
    return JSON.stringify({
      Resources: { Web: { Type: 'AWS::AppRunner::Service', Properties } },
      Outputs,
    });
  }
  const app = {
    Name: 'app',
    Image: image,
    PortMappings: [{ ContainerPort: 80 }],
    ...(fault === 'permission' && { Secrets: [{ Name: 'KEY', ValueFrom: { Ref: 'Key' } }] }),
    ...(check === 'container' && { HealthCheck: { Command: ['CMD', 'check'], Interval: 5 } }),
  };
  const sidecars = hasSidecar ? [{ Name: 'agent', Image: 'agent:1', Essential: false }] : [];
  const balancing = {
    Balancer: {
      Type: 'AWS::ElasticLoadBalancingV2::LoadBalancer',
      Properties: { Subnets: ['subnet-0aa1', 'subnet-0bb2'] },
    },
    Targets: {
      Type: 'AWS::ElasticLoadBalancingV2::TargetGroup',
      Properties: {
        VpcId: 'vpc-0aa1',
        Port: 80,
        Protocol: 'HTTP',
        TargetType: 'ip',
        HealthCheckIntervalSeconds: 10,
      },
    },
    Listener: {
      Type: 'AWS::ElasticLoadBalancingV2::Listener',
      Properties: {
        LoadBalancerArn: { Ref: 'Balancer' },
        Port: 80,
        Protocol: 'HTTP',
        DefaultActions: [{ Type: 'forward', TargetGroupArn: { Ref: 'Targets' } }],
      },
    },
  };
  const isBalanced = check === 'target';
  const Resources = {
    ...(isBalanced && balancing),
    ...(fault && CAUSES[fault]),
    ...(login && { Data: DATABASE }),
    Task: {
      Type: 'AWS::ECS::TaskDefinition',
      Properties: {
        Cpu: '256',
        Memory: '512',
        NetworkMode: 'awsvpc',
        RequiresCompatibilities: ['FARGATE'],
        ...(fault === 'permission' && { ExecutionRoleArn: { 'Fn::GetAtt': ['Role', 'Arn'] } }),
        ContainerDefinitions: [app, ...sidecars],
      },
    },
    Web: {
      Type: 'AWS::ECS::Service',
      DependsOn: isBalanced ? ['Listener'] : [],
      Properties: {
        TaskDefinition: { Ref: 'Task' },
        LaunchType: 'FARGATE',
        DesiredCount: count,
        NetworkConfiguration: {
          AwsvpcConfiguration: { Subnets: [fault === 'route' ? { Ref: 'Subnet' } : 'subnet-0aa1'] },
        },
        ...(isBalanced && {
          LoadBalancers: [
            { ContainerName: 'app', ContainerPort: 80, TargetGroupArn: { Ref: 'Targets' } },
          ],
        }),
      },
    },
  };
  const Parameters = { Login: { Type: 'String', NoEcho: true } };
  return JSON.stringify({ ...(login && { Parameters }), Resources, Outputs });
}
