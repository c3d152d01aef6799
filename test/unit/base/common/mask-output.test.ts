import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  isLikelyPassword,
  isSecretName,
  maskOutput,
  mayNameSecret,
} from '../../../../src/base/common/index.ts';

describe('maskOutput', () => {
  for (const [text, expected] of [
    ['Host=db;Password=a1;Port=1', 'Host=db;Password=****;Port=1'],
    ['{"token":"two \\"words\\"","id":1}', '{"token":"****","id":1}'],
    ["password='a b' user=me", "password='****' user=me"],
    ['PASSWORD=$2b$10$abc', 'PASSWORD=****'],
    ['start --db-pass healthy', 'start --db-pass ****'],
    ['with pass = abc123', 'with pass = ****'],
    ['with pass=healthy', 'with pass=****'],
    ['Token= abc and more', 'Token= **** and more'],
    ['mysql://me:p@ss@db:3306/shop', 'mysql://me:****@db:3306/shop'],
    ['cut at mysql://me:longPassw…', 'cut at mysql://me:****…'],
  ] as const) {
    it(`gives ${expected}, also when it is repeated`, () => {
      assert.equal(maskOutput(text), expected);
      assert.equal(maskOutput(expected), expected);
    });
  }

  for (const text of [
    'password authentication failed for user "app"',
    'Access denied (using password: YES)',
    'DB_PASSWORD: Required',
    'Targets pass health checks',
    'password= host=db',
    '--parameter-overrides DbPassword=<value>',
    'PASSWORD=$DB_PASSWORD',
    'MasterUserPassword: !Ref Password1',
    '"ManageMasterUserPassword": "true"',
    'arn:aws:secretsmanager:us-east-1:111122223333:secret:db-AbC123:password::',
    'RequestToken: 5f0c9a10-1111',
    'http://localhost:8080',
  ]) {
    it(`keeps ${text}`, () => assert.equal(maskOutput(text), text));
  }

  it('masks the start of a known value at which a text was cut', () => {
    const values = ['abcdef123456abcdef'];
    assert.equal(maskOutput('a abcdef123456a… b abcdef123456', values), 'a ****… b ****');
  });
});

it('the cautious rule for names includes the strict one, and excludes references', () => {
  const names = ['DbPassword', 'API_KEY', 'PASSWORD_LENGTH', 'sentryDsn', 'SECRET_ARN', 'Author'];
  assert.deepEqual(names.filter(isSecretName), names.slice(0, 2));
  assert.deepEqual(names.filter(mayNameSecret), names.slice(0, 4));
});

it('a value that can name a resource is not masked in unrelated text', () => {
  const values = ['Xy7pQ2rs', 'prod/db-login', '/app/db1', 'postgres', 'arn:aws:ssm:1'];
  assert.deepEqual(values.filter(isLikelyPassword), ['Xy7pQ2rs']);
});

it('the password in the command of a common client is masked, and its other options are not', () => {
  for (const line of [
    'mysql -uroot -pzq47zq -h db',
    "redis-cli -h cache -a 'zq47zq' ping",
    'curl -s -u admin:zq47zq https://db.example.com',
    'machine db.example.com login ann password zq47zq',
    'Cookie: sid=zq47zq; theme=dark',
  ])
    assert.equal(maskOutput(line), line.replace('zq47zq', '****'));
  for (const line of [
    'mysql -P3306 --port 3306 -p shop',
    'redis-cli -a $AUTH ping',
    'curl -u admin https://a.test:80',
  ])
    assert.equal(maskOutput(line), line);
});
