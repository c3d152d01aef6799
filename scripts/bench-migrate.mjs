// Compares an App Runner deployment with that of its translation to ECS, and with `migrate translate`,
// which includes two simulated deployments. Run `node scripts/bench-migrate.mjs [runs]` after a build.
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const RUNS = Number(process.argv[2] ?? 10);
const BIN = fileURLToPath(new URL('../bin/overcast-cfn.js', import.meta.url));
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
const rows = [
  ['migrate translate', (run) => `migrate translate web.yml --out ecs-${run}`],
  ['deploy, App Runner', (run) => `${DEPLOY} web.yml --state-dir runner-${run}`],
  [
    'deploy, its translation',
    (run) =>
      `${DEPLOY} ecs-${run}/template.yml --parameter-overrides StartTasks=true --state-dir state-${run}`,
  ],
].map(([title, getCommand]) => ({ title, getCommand, ms: [] }));

const cwd = mkdtempSync(join(tmpdir(), 'overcast-bench-'));
try {
  writeFileSync(join(cwd, 'web.yml'), TEMPLATE);
  writeFileSync(join(cwd, 'decisions.yml'), JSON.stringify(DECISIONS));
  for (let run = 0; run < RUNS; run += 1) {
    for (const { getCommand, ms } of rows) {
      const startedAt = performance.now();
      execFileSync(process.execPath, [BIN, ...getCommand(run).split(' ')], {
        cwd,
        encoding: 'utf8',
        stdio: 'pipe',
      });
      ms.push(performance.now() - startedAt);
    }
  }
} finally {
  rmSync(cwd, { recursive: true, force: true });
}

const medians = rows.map(({ ms }) => ms.sort((a, b) => a - b)[Math.floor(ms.length / 2)]);
for (const [index, { title }] of rows.entries()) {
  const ratio = (medians[index] / medians[1]).toFixed(2);
  process.stdout.write(
    `${title.padEnd(24)} ${medians[index].toFixed(0)} ms, ${ratio} App Runner deployments\n`,
  );
}

await import('./bench-check.mjs');
