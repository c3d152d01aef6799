import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import { getAtPath, type JsonObject, UserError } from '../../../../src/base/common/index.ts';
import {
  findCloudFormationBlockers,
  formatCloudFormation,
  formatDecisionsTemplate,
  formatReport,
  parseDecisions,
  readResponses,
  translateService,
} from '../../../../src/features/migrate/index.ts';
import { parseTemplate } from '../../../../src/input/template/index.ts';
import {
  ANSWERS,
  CONNECTOR,
  describeService,
  IMAGE,
  KEY,
  ROLE,
  SECRET,
  SWITCH,
  WEB_ACL,
} from '../../../support/translation.ts';

interface Case {
  readonly service?: JsonObject;
  readonly image?: JsonObject;
  readonly related?: readonly JsonObject[];
  readonly answers?: JsonObject;
  readonly target?: 'express';
}

const toResponse = (body: JsonObject) => parseTemplate(JSON.stringify(body), 'response.json');

function run({ service, image, related = [], answers, target }: Case = {}) {
  const source = readResponses(
    toResponse(describeService(service, image)),
    related.map(toResponse),
  );
  const decisions = parseDecisions(JSON.stringify({ ...ANSWERS, ...answers }), 'decisions.yml');
  const translation = translateService(source, decisions, target);
  const { model, blockers, missingDecisions } = translation;
  const body = model && parseTemplate(formatCloudFormation(model), 'template.yml').body;
  const get = (resource: string, path = '') =>
    getAtPath(body, ['Resources', resource, 'Properties', ...path.split('.').filter(Boolean)]);
  return {
    ...translation,
    source,
    get,
    blocked: blockers.map(({ key }) => key),
    missing: missingDecisions.map(({ key }) => key),
    report: formatReport(translation, []),
    container: (name: string) => get('TaskDefinition', `ContainerDefinitions.0.${name}`),
    network: (name: string) => get('Service', `NetworkConfiguration.AwsvpcConfiguration.${name}`),
    policy: JSON.stringify(get('ExecutionRole', 'Policies') ?? null),
  };
}

const withImage = (ImageIdentifier: string, ImageRepositoryType: string) => ({
  service: { SourceConfiguration: { ImageRepository: { ImageIdentifier, ImageRepositoryType } } },
});
const withCheck = (fields: JsonObject, answers: JsonObject = {}) =>
  run({
    service: { HealthCheckConfiguration: { Protocol: 'HTTP', HealthyThreshold: 2, ...fields } },
    answers,
  });
const EGRESS = {
  NetworkConfiguration: { EgressConfiguration: { EgressType: 'VPC', VpcConnectorArn: CONNECTOR } },
};
const CONNECTED = {
  service: EGRESS,
  related: [
    {
      VpcConnector: {
        VpcConnectorArn: CONNECTOR,
        Subnets: ['subnet-c'],
        SecurityGroups: ['sg-a', 'sg-b'],
      },
    },
  ],
};
const TRACED = { ObservabilityConfiguration: { ObservabilityEnabled: true } };
const withDomain = (EnableWWWSubdomain: boolean) =>
  run({ related: [{ CustomDomains: [{ DomainName: 'example.org', EnableWWWSubdomain }] }] });

describe('the translation of', () => {
  it('an image requires a digest', () => {
    assert.equal(run().container('Image'), IMAGE);
    const tagged = run(withImage('public.ecr.aws/shop/web:1', 'ECR_PUBLIC'));
    assert.deepEqual([tagged.blocked, tagged.model], [['ImageIdentifier'], undefined]);
  });

  it('a source code repository is blocked', () => {
    const service = {
      SourceConfiguration: { CodeRepository: { RepositoryUrl: 'https://example.com' } },
    };
    assert.deepEqual(run({ service }).blocked, ['CodeRepository']);
  });

  it('the port sets the container, the target group and the ingress rule', () => {
    const { container, get } = run();
    const ports = [
      container('PortMappings.0.ContainerPort'),
      get('TargetGroup', 'Port'),
      get('TaskSecurityGroup', 'SecurityGroupIngress.0.ToPort'),
    ];
    assert.deepEqual(ports, [3000, 3000, 3000]);
  });

  it('a start command always needs a decision', () => {
    const image = { StartCommand: 'npm start' };
    const { missing, source, report } = run({ image });
    assert.deepEqual(missing, ['command']);
    assert.match(
      formatDecisionsTemplate(source),
      /^# command: \["sh","-c","npm start"\] # confirm$/m,
    );
    assert.match(report, /ENTRYPOINT or its CMD is unconfirmed/);
    const { container } = run({ image, answers: { command: ['start'], entry_point: ['npm'] } });
    assert.deepEqual([container('EntryPoint'), container('Command')], [['npm'], ['start']]);
  });

  it('no start command keeps the defaults of the image', () => {
    const { container, unusedDecisions } = run({ answers: { command: ['start'] } });
    assert.deepEqual([container('Command'), unusedDecisions], [undefined, ['command']]);
  });

  it('environment variables is literal, and the report omits their values', async () => {
    const tricky = fc.constantFrom(
      `\${A}`,
      '!Ref A',
      'on',
      'No',
      '010',
      '1e3',
      '~',
      '',
      'a: b',
      'a #b',
      'a:',
      ' a',
      '*a',
      '\n',
      '\u0085',
      '\u2028',
      '\x7f',
      '😀',
      '\\',
      '2024-01-01',
    );
    const values = fc
      .array(fc.oneof(tricky, fc.string({ unit: 'grapheme' })), { maxLength: 3 })
      .map((parts) => parts.join(''));
    const property = fc.property(fc.array(values, { minLength: 20, maxLength: 20 }), (texts) => {
      const variables = texts.map((Value, index) => ({ Name: `V${index}`, Value }));
      const RuntimeEnvironmentVariables = Object.fromEntries(
        variables.map(({ Name, Value }) => [Name, Value]),
      );
      assert.deepEqual(run({ image: { RuntimeEnvironmentVariables } }).container('Environment'), [
        ...variables,
        { Name: 'PORT', Value: '3000' },
      ]);
    });
    await fc.assert(property, { seed: 1, numRuns: 15 });
    const { report } = run({ image: { RuntimeEnvironmentVariables: { TOKEN: 'hunter2' } } });
    assert.deepEqual([report.includes('TOKEN'), report.includes('hunter2')], [true, false]);
  });

  it('text that CloudFormation would resolve is blocked', () => {
    const { source, model } = run({
      image: { RuntimeEnvironmentVariables: { A: 'x{{resolve:ssm:a}}', B: '{{b}}' } },
    });
    for (const decided of [model, undefined]) {
      const keys = findCloudFormationBlockers(source, decided).map(({ key }) => key);
      assert.deepEqual(keys, ['RuntimeEnvironmentVariables.A']);
    }
  });

  it('secrets grants each one to the execution role', () => {
    const image = { RuntimeEnvironmentSecrets: { DB: `${SECRET}:password::`, FLAG: '/shop/flag' } };
    assert.deepEqual(run({ image }).missing, ['secrets_kms_keys']);
    const { container, policy } = run({ image, answers: { secrets_kms_keys: [] } });
    assert.deepEqual(
      [container('Secrets.0.ValueFrom'), container('Secrets.1.ValueFrom')],
      Object.values(image.RuntimeEnvironmentSecrets),
    );
    assert.ok(policy.includes(`"secretsmanager:GetSecretValue","Resource":["${SECRET}",`));
    assert.match(policy, /"ssm:GetParameters".*:parameter\/shop\/flag"/);
    assert.doesNotMatch(policy, /kms:/);
    assert.ok(
      run({ image, answers: { secrets_kms_keys: [KEY] } }).policy.includes(
        `"kms:Decrypt","Resource":["${KEY}"]`,
      ),
    );
  });

  it('the instance role reuses it as the task role', () => {
    const { get, report } = run();
    assert.equal(get('TaskDefinition', 'TaskRoleArn'), ROLE);
    assert.match(
      report,
      /add ecs-tasks.amazonaws.com to its trust policy, with an aws:SourceAccount/,
    );
  });

  it('the access role lets the execution role pull from a private repository', () => {
    assert.match(
      run().policy,
      /ecr:BatchGetImage.*:ecr:eu-west-1:111122223333:repository\/shop\/web"/,
    );
    const { policy } = run(withImage(IMAGE.replace(/^[^/]+/, 'public.ecr.aws'), 'ECR_PUBLIC'));
    assert.deepEqual([policy.includes('logs:'), policy.includes('ecr:')], [true, false]);
  });

  it('CPU and memory accepts both spellings of the valid pairs', () => {
    const withSize = (Cpu: string, Memory: string) =>
      run({ service: { InstanceConfiguration: { Cpu, Memory } } });
    for (const [cpu = '', memory = '', ...expected] of [
      ['0.25 vCPU', '0.5 GB', '256', '512'],
      ['4096', '12 GB', '4096', '12288'],
    ]) {
      const { get } = withSize(cpu, memory);
      assert.deepEqual([get('TaskDefinition', 'Cpu'), get('TaskDefinition', 'Memory')], expected);
    }
    assert.deepEqual(withSize('512', '2048').blocked, ['InstanceConfiguration']);
  });

  it('VPC egress uses the subnets of the connector', () => {
    const { network } = run({ ...CONNECTED, answers: { env_sg: 'omit', assign_public_ip: true } });
    assert.deepEqual([network('Subnets'), network('AssignPublicIp')], [['subnet-c'], 'DISABLED']);
    assert.deepEqual(run({ service: EGRESS, answers: { subnets: null } }).missing, [
      'subnets',
      'env_sg',
    ]);
  });

  it('the security groups of the connector needs an answer for each', () => {
    assert.deepEqual(run(CONNECTED).missing, ['env_sg']);
    assert.deepEqual(run({ ...CONNECTED, answers: { env_sg: { 'sg-a': 'join' } } }).blocked, [
      'env_sg',
    ]);
    assert.deepEqual(run({ service: EGRESS, answers: { env_sg: 'join' } }).blocked, ['env_sg']);
    const answers = { env_sg: { 'sg-a': 'omit', 'sg-b': 'join' } };
    for (const known of [CONNECTED, { service: EGRESS }]) {
      assert.deepEqual(run({ ...known, answers }).network('SecurityGroups'), [
        { Ref: 'TaskSecurityGroup' },
        'sg-b',
      ]);
    }
  });

  it('default egress needs subnets and a public IP choice', () => {
    assert.deepEqual(run({ answers: { subnets: null, assign_public_ip: null } }).missing, [
      'subnets',
      'assign_public_ip',
    ]);
    const { network, report } = run({ answers: { assign_public_ip: true } });
    assert.deepEqual(
      [network('Subnets'), network('AssignPublicIp')],
      [ANSWERS['subnets'], 'ENABLED'],
    );
    assert.match(report, /source IP address of outbound traffic changes/);
  });

  it('a private service is blocked, with the manual path', () => {
    const { blocked, report } = run({
      service: { NetworkConfiguration: { IngressConfiguration: { IsPubliclyAccessible: false } } },
    });
    assert.deepEqual(blocked, ['IsPubliclyAccessible']);
    assert.match(report, /internal load balancer/);
  });

  it('a dual-stack service needs IPv6 in the VPC', () => {
    const service = { NetworkConfiguration: { IpAddressType: 'DUAL_STACK' } };
    assert.deepEqual(run({ service }).missing, ['vpc_has_ipv6']);
    assert.deepEqual(run({ service, answers: { vpc_has_ipv6: false } }).blocked, ['vpc_has_ipv6']);
    assert.equal(
      run({ service, answers: { vpc_has_ipv6: true } }).get('LoadBalancer', 'IpAddressType'),
      'dualstack',
    );
  });

  it('an HTTP health check in range is literal', () => {
    const { get } = run();
    const names = [
      'HealthCheckPath',
      'HealthCheckIntervalSeconds',
      'HealthCheckTimeoutSeconds',
      'HealthyThresholdCount',
      'UnhealthyThresholdCount',
    ];
    assert.deepEqual(
      names.map((name) => get('TargetGroup', name)),
      ['/up', 10, 4, 2, 3],
    );
  });

  it('a TCP health check needs a path', () => {
    assert.deepEqual(withCheck({ Protocol: 'TCP' }).missing, ['health_check_path']);
    assert.equal(
      withCheck({ Protocol: 'TCP' }, { health_check_path: '/ok' }).get(
        'TargetGroup',
        'HealthCheckPath',
      ),
      '/ok',
    );
  });

  it('a health check out of range needs a decision for that setting', () => {
    for (const [fields, key] of [
      [{ Interval: 4 }, 'interval'],
      [{ Timeout: 1 }, 'timeout'],
      [{ Timeout: 5 }, 'timeout'],
      [{ HealthyThreshold: 1 }, 'healthy_threshold'],
      [{ HealthyThreshold: 11 }, 'healthy_threshold'],
      [{ UnhealthyThreshold: 11 }, 'unhealthy_threshold'],
    ] as const) {
      assert.deepEqual(withCheck(fields).missing, [`health_check_${key}`]);
    }
    assert.deepEqual(withCheck({}, { health_check_timeout: 5 }).blocked, ['health_check_timeout']);
  });

  it('the sizes applies them only once the service is started', () => {
    const { get } = run({ related: [{ AutoScalingConfiguration: { MinSize: 3, MaxSize: 9 } }] });
    const counts = [
      get('Service', 'DesiredCount'),
      get('ScalableTarget', 'MinCapacity'),
      get('ScalableTarget', 'MaxCapacity'),
    ];
    assert.deepEqual(
      counts,
      [{ Ref: 'AWS::NoValue' }, 3, 9].map((count) => ({ 'Fn::If': ['IsStarted', count, 0] })),
    );
    assert.deepEqual(run({ answers: { min_size: 7 } }).blocked, ['min_size']);
  });

  for (const [key, resource, path, value] of [
    ['health_check_grace_period_seconds', 'Service', 'HealthCheckGracePeriodSeconds', 45],
    ['scaling_metric', 'ScalingPolicy', 'PolicyName', 'shop-cpu'],
    ['scaling_target', 'ScalingPolicy', 'TargetTrackingScalingPolicyConfiguration.TargetValue', 70],
    ['idle_timeout', 'LoadBalancer', 'LoadBalancerAttributes.0.Value', '90'],
    ['log_retention_days', 'LogGroup', 'RetentionInDays', 14],
  ] as const) {
    it(`any service needs ${key}`, () => {
      assert.deepEqual(run({ answers: { [key]: null } }).missing, [key]);
      assert.equal(run().get(resource, path), value);
    });
  }

  it('tracing needs its loss accepted', () => {
    assert.deepEqual(run({ service: TRACED }).missing, ['tracing']);
    assert.match(
      run({ service: TRACED, answers: { tracing: 'accept-loss' } }).report,
      /Task size.*traces stop/s,
    );
  });

  it('an encryption key is reported', () => {
    assert.ok(
      run({ service: { EncryptionConfiguration: { KmsKey: KEY } } }).report.includes(
        `${KEY}) is not carried`,
      ),
    );
  });

  it('a web ACL associates it with the load balancer', () => {
    assert.equal(
      run({ related: [{ WebACL: { ARN: WEB_ACL } }] }).get('WebAclAssociation', 'WebACLArn'),
      WEB_ACL,
    );
    assert.deepEqual(run({ answers: { web_acl: null } }).missing, ['web_acl']);
  });

  it('a custom domain needs a certificate on the listener', () => {
    const { get, report } = withDomain(false);
    assert.deepEqual(get('HttpsListener', 'Certificates.0.CertificateArn'), {
      Ref: 'CertificateArn',
    });
    assert.match(report, /certificate for example.org.*gradual cutover/s);
    assert.deepEqual(
      run({ related: [{ CustomDomains: [] }], answers: { new_host: null } }).missing,
      ['new_host'],
    );
  });

  it('the www subdomain reports its loss', () => {
    assert.match(withDomain(true).report, /www.example.org is not carried over/);
    assert.doesNotMatch(withDomain(false).report, /www\./);
  });

  it('the default URL reports that it cannot move', () => {
    assert.match(run().report, /abc123.eu-west-1.awsapprunner.com\) cannot move/);
  });

  it('background work starts with it off', () => {
    assert.deepEqual(run({ answers: { background_work: null } }).missing, ['background_work']);
    const { container } = run({
      image: { RuntimeEnvironmentVariables: { JOBS: 'yes' } },
      answers: { background_work: SWITCH },
    });
    assert.deepEqual(container('Environment'), [
      { Name: 'PORT', Value: '3000' },
      { Name: 'JOBS', Value: { 'Fn::If': ['RunsBackgroundWork', 'yes', 'no'] } },
    ]);
    const background_work = { ...SWITCH, switch: { ...SWITCH.switch, stops_migrations: false } };
    assert.deepEqual(run({ answers: { background_work } }).blocked, ['background_work']);
  });

  it('any service reports the differences at run time', () => {
    const { report, get } = run();
    assert.match(
      report,
      /redirects HTTP to HTTPS.*different quantity.*throttles the CPU.*amd64 is unconfirmed.*maximum of 0 for ECS is unconfirmed/s,
    );
    assert.equal(get('HttpListener', 'DefaultActions.0.RedirectConfig.Protocol'), 'HTTPS');
  });

  it('an unknown field is blocked', () => {
    assert.deepEqual(run({ image: { Volumes: [] } }).blocked, [
      'Service.SourceConfiguration.ImageRepository.ImageConfiguration.Volumes',
    ]);
  });

  it('related output rejects another resource and a truncated list', () => {
    const other = { VpcConnector: { VpcConnectorArn: `${CONNECTOR}0`, Subnets: [] } };
    assert.throws(() => run({ service: EGRESS, related: [other] }), /describes arn:/);
    assert.throws(() => run({ related: [{ CustomDomains: [], NextToken: 'a' }] }), /truncated/);
  });
});

describe('the Express target', () => {
  const listUnmet = (options: Case) =>
    run({ ...options, target: 'express' }).expressFit?.flatMap((check, index) =>
      check.isMet ? [] : index,
    );

  it('is refused for three reasons even if the service fits', () => {
    const { blockers, model } = run({ target: 'express' });
    assert.deepEqual([listUnmet({}), blockers.length, model], [[], 3, undefined]);
    assert.match(
      blockers.map(({ message }) => message).join(),
      /zero tasks.*port 443.*owns the load balancer/,
    );
  });

  it('needs a manual listener rule for a custom domain', () => {
    const related = [{ CustomDomains: [{ DomainName: 'example.org' }] }];
    assert.deepEqual(listUnmet({ related }), [6]);
    assert.deepEqual(listUnmet({ related, answers: { express_manual_domain: true } }), []);
  });

  it('evaluates memory, egress, tracing and the health check', () => {
    const service = {
      ...EGRESS,
      ...TRACED,
      InstanceConfiguration: { Cpu: '4096', Memory: '10240' },
      HealthCheckConfiguration: {},
    };
    assert.deepEqual(listUnmet({ service }), [2, 3, 4, 5]);
    const answers = {
      express_public_subnets: true,
      tracing: 'accept-loss',
      health_check_path: '/',
    };
    assert.deepEqual(listUnmet({ service, answers }), [2]);
  });
});

describe('a decisions file', () => {
  it('has no answers while it is the unedited template', () => {
    const { source } = run({ image: { StartCommand: 'a\nidle_timeout: 1' } });
    assert.deepEqual(parseDecisions(formatDecisionsTemplate(source), 'd.yml'), {});
  });

  it('reports every unknown key and invalid value with its line', () => {
    assert.throws(
      () => parseDecisions('tracing: accept-loss\nidle_timout: 1\nenv_sg: maybe\n', 'd.yml'),
      (error: UserError) => {
        assert.equal(error.span?.line, 2);
        assert.match(error.hint, /^Did you mean "idle_timeout"\?\s+Also on line 3: .* join, omit/);
        return true;
      },
    );
  });

  it('is translated or rejected, whatever its values', async () => {
    const key = fc.constantFrom(...Object.keys(ANSWERS), 'env_sg', 'constructor');
    const property = fc.property(key, fc.jsonValue({ maxDepth: 2 }), (name, value) => {
      try {
        const { model, blocked, missing } = run({
          answers: JSON.parse(JSON.stringify({ [name]: value })),
        });
        assert.equal(model === undefined, blocked.length + missing.length > 0);
      } catch (error) {
        if (!(error instanceof UserError)) throw error;
      }
    });
    await fc.assert(property, { seed: 1, numRuns: 60 });
  });
});
