// Compares an App Runner deployment with that of its translation to ECS, and with
// `migrate translate`, which includes two simulated deployments.
import { createDirectory, getRuns, measureCommand, measureInTurns, toCli } from './harness.ts';
import { write } from './projects.ts';

const SUBNETS = ['subnet-0123456789abcdef0', 'subnet-0123456789abcdef1'];
const TEMPLATE = `Resources:
  Web:
    Type: AWS::AppRunner::Service
    Properties:
      SourceConfiguration:
        ImageRepository:
          ImageIdentifier: public.ecr.aws/shop/web@sha256:${'ab'.repeat(32)}
          ImageRepositoryType: ECR_PUBLIC
`;
const DECISIONS = {
  vpc_id: 'vpc-0123456789abcdef0',
  subnets: SUBNETS,
  alb_subnets: SUBNETS,
  assign_public_ip: true,
  certificate_arn: 'arn:aws:acm:us-east-1:000000000000:certificate/bench',
  health_check_path: '/',
  health_check_healthy_threshold: 2,
  health_check_grace_period_seconds: 60,
  min_size: 1,
  max_size: 25,
  scaling_metric: 'cpu',
  scaling_target: 70,
  idle_timeout: 120,
  background_work: 'none',
  log_retention_days: 30,
  web_acl: 'none',
  new_host: 'shop.example.com',
};

const DEPLOY = 'deploy --runtime simulation --capabilities CAPABILITY_IAM';
const cwd = createDirectory();
write(cwd, 'web.yml', TEMPLATE);
write(cwd, 'decisions.yml', DECISIONS);
const measure = (args: string) => measureCommand(toCli(args), { cwd });
const { compare } = await measureInTurns(getRuns(5), {
  'migrate translate': (run) => measure(`migrate translate web.yml --out ecs-${run}`),
  'deploy, App Runner': (run) => measure(`${DEPLOY} web.yml --state-dir runner-${run}`),
  'deploy, its translation': (run) =>
    measure(
      `${DEPLOY} ecs-${run}/template.yml --parameter-overrides StartTasks=true --state-dir state-${run}`,
    ),
});
compare('migrate translate', 'deploy, App Runner', 'wallMs');
compare('deploy, its translation', 'deploy, App Runner', 'wallMs');
