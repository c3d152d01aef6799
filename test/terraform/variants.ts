/** Validates the combinations that no runbook of this suite applies. */
import { mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { formatRebuildFiles, listGates, type Migration } from '../../src/features/migrate/index.ts';
import { createMigration, STAGED, toArn } from '../support/migration.ts';
import { HOSTILE_VALUE } from './copilot-account.ts';
import type { Session } from './workstation.ts';

function listVariants(): { readonly [name: string]: Migration } {
  const { domain: _, ...base } = createMigration();
  const { service } = base;
  const balancer = STAGED['alb-created'];
  const webAcl = toArn('wafv2', 'regional/webacl/shop/1');
  return {
    'dedicated-without-domain': {
      ...base,
      containerDefinition: { ...base.containerDefinition, command: [HOSTILE_VALUE] },
      boundary: 'arn:aws:iam::111122223333:policy/fence',
      ingressSources: ['0.0.0.0/0', '::/0'],
      service: {
        ...service,
        loadBalancer: { ...service.loadBalancer, isDualStack: true, webAcl },
        healthCheck: { ...service.healthCheck, path: `/$\{a}/%{b}` },
      },
    },
    'shared-with-domain': createMigration({
      shared: {
        arn: balancer.arn,
        dnsName: balancer.dnsName,
        address: 'aws_lb.shared',
        securityGroups: ['sg-02'],
        idleTimeoutSeconds: 60,
        listenerArn: `${balancer.arn.replace('loadbalancer/', 'listener/')}/1`,
        rules: [],
        priority: 10,
      },
    }),
  };
}

export async function validateVariants(session: Session): Promise<void> {
  for (const [name, migration] of Object.entries(listVariants())) {
    const gates = listGates(migration, STAGED);
    const files = formatRebuildFiles({ migration, staged: STAGED, gates });
    for (const [path, content] of Object.entries(files)) {
      mkdirSync(join(session.directory, name, dirname(path)), { recursive: true });
      session.write(join(name, path), content);
    }
    const phases = ['rebuild', 'new-host', 'taskdef-on', 'hand-over'].filter((id) => id in gates);
    await session.run(`cd ${name}
tofu fmt -check -recursive -diff
cp infra-patches/cert-request/* infra-rebuild
for phase in ${phases.join(' ')}; do
  cp infra-patches/$phase/* infra-rebuild
  tofu -chdir=infra-rebuild validate
done
tofu -chdir=infra-rebuild-rollback validate`);
  }
}
