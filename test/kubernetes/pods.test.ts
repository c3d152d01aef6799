import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { linux, PLACEHOLDER, translate, VARIANTS, withContainer } from '../support/pod-variants.ts';
import { CHECK } from '../unit/runtime/docker/tasks.ts';
import { createNamespace, kubectl } from './support.ts';

const toList = (items: readonly unknown[]) =>
  JSON.stringify({ apiVersion: 'v1', kind: 'List', items });

async function createBaselineNamespace(t: Parameters<typeof createNamespace>[0]) {
  const created = await createNamespace(t);
  await kubectl(`label namespace ${created.namespace} pod-security.kubernetes.io/enforce=baseline`);
  await created.kubectl('wait --for create serviceaccount/default --timeout 2m');
  return created;
}

describe('pods', { concurrency: true }, () => {
  test('every variant is valid, and only the refused ones exceed the baseline level', async (t) => {
    const namespace = await createBaselineNamespace(t);
    const list = (isRefused: boolean) =>
      Object.values(VARIANTS)
        .filter(({ needs }) => (needs !== undefined) === isRefused)
        .map(
          ({ spec, ...options }) =>
            translate(spec, { ...options, owner: { allowsPrivileged: true } }).pod,
        );
    const command = 'create --dry-run=server --output name -f -';
    const accepted = await namespace.kubectl(command, toList(list(false)));
    assert.equal(accepted.trim().split('\n').length, list(false).length);
    await assert.rejects(
      namespace.kubectl(command, toList(list(true))),
      (error: { stderr: string }) => {
        const rejections = error.stderr.match(/violates PodSecurity|disallowed by cluster policy/g);
        assert.equal(rejections?.length, list(true).length, error.stderr);
        return true;
      },
    );
  });

  test('a container gets its values literally, and its settings', async (t) => {
    const namespace = await createBaselineNamespace(t);
    const plain = `$(AWS_REGION) $$ $ '"é`;
    const secret = `hunter2 $(PLAIN) $$ '"\n*`;
    const script = `printf '%s|' "$0" "$1" "$PLAIN" "$TOKEN" "$PWD" > /scratch/seen; exec sleep 600`;
    const spec = withContainer({
      image: 'busybox:1',
      user: '1234:5678',
      workingDirectory: '/bin',
      stopTimeoutSeconds: 1,
      portMappings: [{ containerPort: 80, protocol: 'tcp' }],
      environment: [{ name: 'PLAIN', value: plain }],
      secrets: [{ name: 'TOKEN', valueFrom: 'token' }],
      entryPoint: ['/bin/sh', '-c', script],
      command: [plain, `-p${PLACEHOLDER}`],
      healthCheck: {
        ...CHECK,
        intervalMs: 1000,
        command: [
          'CMD',
          '/bin/sh',
          '-c',
          '[ -s /scratch/seen ] && [ "$0$1" = "$PLAIN$TOKEN" ]',
          plain,
          PLACEHOLDER,
        ],
      },
      settings: {
        readonlyRootFilesystem: true,
        hostname: 'web',
        extraHosts: [{ hostname: 'legacy', ipAddress: '192.0.2.1' }],
        ...linux({
          initProcessEnabled: true,
          tmpfs: [{ containerPath: '/scratch', sizeMebibytes: 4, mountOptions: [] }],
        }),
      },
    });
    const built = translate(spec, { secret });
    const name = `pod/${built.pod.metadata?.name}`;
    await namespace.kubectl('create -f -', toList([built.secret, built.pod]));
    await namespace.kubectl(`wait ${name} --for condition=Ready --timeout 3m`);
    const report = `cat /scratch/seen; for c in 'id -u' 'id -g' hostname 'grep -c legacy /etc/hosts' 'grep -c serviceaccount /proc/mounts'; do busybox $c; done; cat /proc/sys/net/ipv4/ip_unprivileged_port_start`;
    const seen = await namespace.kubectl(['exec', name, '--', '/bin/sh', '-c', report]);
    const values = [plain, `-p${secret}`, plain, secret, '/bin'];
    assert.equal(seen, `${values.join('|')}|1234\n5678\nweb\n1\n0\n0\n`);
    assert.doesNotMatch(JSON.stringify(await namespace.pods()), /hunter2/);
  });
});
