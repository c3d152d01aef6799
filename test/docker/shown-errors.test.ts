// A result has what the command has seen, and an empty test server is blamed only if it can be the cause.

import assert from 'node:assert/strict';
import { before, describe, test } from 'node:test';
import { buildTemplate, createDockerCli, image, KEEP_RUNNING } from './docker-cli.ts';
import { buildStandIn } from './stand-ins.ts';

const CLIENT = 'registry.invalid/data-client:1';
const MYSQL = 'registry.invalid/mysql:8';
const DEPLOY = 'deploy web.yml --runtime docker';

const quoteEvidence = ({ diagnosis }) =>
  diagnosis.flatMap(({ evidence }) => evidence.map(({ text }) => text)).join('\n');
const toProgram = (script: string) =>
  `EntryPoint: [env], Command: [sh, -c, ${JSON.stringify(script)}]`;

describe('the evidence of a result', { concurrency: 2 }, () => {
  before(async () => {
    await buildStandIn('postgres', 'postgres:17', CLIENT);
    await buildStandIn('mariadb', MYSQL);
  });

  for (const end of ['a timeout', 'an interrupt'])
    test(`has the error of a health check after ${end}`, async (t) => {
      const cli = createDockerCli(t);
      const container = "HealthCheck: { Command: [CMD-SHELL, 'curl localhost'], StartPeriod: 200 }";
      cli.write('web.yml', buildTemplate(await image(t, KEEP_RUNNING), { container }));
      const limit = end === 'a timeout' ? ' --stabilize-timeout 8s' : '';
      const running = cli.begin(`${DEPLOY} --output json${limit}`);
      await running.waitFor(/curl: not found/);
      if (!limit) running.child.kill('SIGINT');
      const { stdout } = await running.ended;
      assert.match(quoteEvidence(JSON.parse(stdout)), /curl: not found/, stdout);
    });

  for (const [engine, login, refusal] of [
    [
      "postgres, EngineVersion: '17'",
      'PGPASSWORD=$0 psql -h $HOST -U shop shop -c ""',
      /password authentication failed for user "shop"/,
    ],
    [
      "mysql, EngineVersion: '8.0'",
      'mysql -h $HOST -u shop -p$0 shop -e ""',
      /Access denied for user 'shop'/,
    ],
  ] as const)
    test(`has a login that ${engine.split(',')[0]} refused, although the application hides it`, async (t) => {
      const cli = createDockerCli(t);
      const isMysql = engine.startsWith('mysql');
      const deploy = async (password: string) => {
        const script = `${login.replace('$0', password)} 2> /dev/null; echo 'Error: cannot start'; exit 1`;
        const container = `${toProgram(script)}, Environment: [{ Name: HOST, Value: !GetAtt Db.Endpoint.Address }]`;
        const resources = `  Db: { Type: AWS::RDS::DBInstance, DeletionPolicy: Delete, Properties: { Engine: ${engine}, DBName: shop,
    DBInstanceClass: db.t3.micro, AllocatedStorage: '20', MasterUsername: shop, MasterUserPassword: right-password } }`;
        cli.write('web.yml', buildTemplate(isMysql ? MYSQL : CLIENT, { container, resources }));
        const { result } = await cli.json(
          `${DEPLOY} --ephemeral${isMysql ? ` --image mysql:8.0=${MYSQL}` : ''}`,
        );
        assert.notEqual(result.verdict, 'stable');
        return quoteEvidence(result);
      };
      assert.match(
        await deploy('wrong-password'),
        new RegExp(`Db refused a login: ${refusal.source}`),
      );
      assert.doesNotMatch(await deploy('right-password'), /refused a login/);
    });

  test('leaves open a crash that an empty test server can explain, unless a version has run with it', async (t) => {
    const cli = createDockerCli(t);
    cli.write('.env.example', 'DATABASE_URL=postgresql://localhost/shop');
    const deploy = async (script: string) => {
      const secrets = 'Secrets: [{ Name: DATABASE_URL, ValueFrom: /shop/database }]';
      cli.write(
        'web.yml',
        buildTemplate(CLIENT, { container: `${toProgram(script)}, ${secrets}` }),
      );
      return (await cli.json(`${DEPLOY} --invent`)).result;
    };
    const query = (sql: string) => `psql "$DATABASE_URL" -c '${sql}' || exit 1; ${KEEP_RUNNING}`;
    assert.equal((await deploy(query('SELECT * FROM orders'))).verdict, 'undetermined');
    assert.equal(
      (await deploy("echo 'Error: no tenant is configured'; exit 1")).verdict,
      'undetermined',
    );
    assert.equal(
      (await deploy("echo 'SyntaxError: invalid syntax'; exit 1")).verdict,
      'would-hang',
    );

    const sound = await deploy(query('CREATE TABLE IF NOT EXISTS orders ()'));
    assert.equal(sound.verdict, 'stable');
    assert.match(sound.assumptions.join(), /empty test server in DATABASE_URL/);
    assert.match(
      (await cli.run('run Task -- printenv DATABASE_URL')).stdout,
      /@postgres\.test:5432/,
    );
    const broken = await deploy(query('SELECT * FROM ordres'));
    assert.equal(broken.verdict, 'would-hang');
    assert.match(quoteEvidence(broken), /postgres\.test is an empty test server/);
  });
});
