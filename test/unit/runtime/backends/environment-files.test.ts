import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import { listPossibleHosts } from '../../../../src/aws/ecs/index.ts';
import { parseEnvironmentFile } from '../../../../src/runtime/backends/containers/environment-files.ts';

test('an environment file keeps each value as written, with either line ending', () => {
  const variables = fc.dictionary(
    fc.stringMatching(/^[A-Z]\w{0,8}$/),
    fc.stringMatching(/^[ -~]{2,20}$/),
  );
  fc.assert(
    fc.property(variables, fc.constantFrom('\n', '\r\n'), (given, ending) => {
      const lines = Object.entries(given).flatMap(([name, value]) => [
        `${name}=${value}`,
        `#${name}=old`,
        '',
        'empty=',
        'c2VjcmV0cw==',
      ]);
      assert.deepEqual([...parseEnvironmentFile(lines.join(ending))], Object.entries(given));
    }),
    { seed: 1 },
  );
});

test('a host is found in every form of an address', () => {
  const forms = [
    'DB_HOST=%',
    'PGHOST="%"',
    'STORE=postgres://me:p@ss@%/shop',
    'STORE=jdbc:mysql://%:3306/shop',
    'STORE=Server=%;Password=x',
    'SECRET={"host": "%"}',
    'DSN=dbname=shop host=%',
    'DSN=me:x@tcp(%:3306)/shop',
    'BROKERS=localhost:9092,%:9092',
    'STORE=jdbc:oracle:thin:@//%:1521/shop',
  ];
  for (const host of ['live.example.com', '203.0.113.7', 'warehouse'])
    for (const form of [...forms, ...(host.includes('.') ? ['PRIMARY=%', 'STORE=//%/shop'] : [])]) {
      const [name, ...value] = form.replace('%', host).split('=');
      assert.ok(listPossibleHosts(name, value.join('=')).includes(host), `${form} ${host}`);
    }
  assert.equal(
    listPossibleHosts('STORE', 'postgres://[2001:db8::7]/shop').includes('2001:db8::7'),
    true,
  );
});

test('a name, a path and a local address are no hosts', () => {
  for (const line of [
    'DJANGO_SETTINGS_MODULE=shop.settings.prod',
    'LOG=/var/log/app.log',
    'RELEASE=1.2.3',
    'HOST=0.0.0.0',
    'CACHE_URL=redis://localhost:6379',
    'JWT_SECRET=abc.def',
    'STARTS=10:30',
    'STORE=sqlite:///shop.db',
  ])
    assert.deepEqual(listPossibleHosts(...line.split('=')), [], line);
});
