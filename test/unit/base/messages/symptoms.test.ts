import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  nextInt,
  quoteError,
  seedRandom,
  summarizeOutput,
} from '../../../../src/base/common/index.ts';
import {
  findOutputCause,
  isFailedRequest,
  SYMPTOMS,
  showsSymptom,
} from '../../../../src/base/messages/index.ts';
import { explainsOutput } from '../../../../src/runtime/containers/crash-evidence.ts';
import { findLocalCause } from '../../../../src/runtime/containers/index.ts';
import { forEachSeed } from '../../../support/seeds.ts';

const LINES: Record<keyof typeof SYMPTOMS, readonly string[]> = {
  'code-fault': [
    "AttributeError: 'NoneType' object has no attribute 'author'",
    "TypeError: Cannot read properties of undefined (reading 'connect')",
    "KeyError: 'token'",
    "app.rb:3:in `<main>': undefined method `host' for nil (NoMethodError)",
    'java.lang.NullPointerException: Cannot invoke "Pool.getConnection()" because "pool" is null',
    'System.NullReferenceException: Object reference not set to an instance of an object.',
    'panic: runtime error: invalid memory address or nil pointer dereference',
    'PHP Fatal error:  Uncaught Error: Call to a member function query() on null in /app/index.php:7',
  ],
  'unknown-host': [
    'Error: getaddrinfo ENOTFOUND db',
    'socket.gaierror: [Errno -2] Name or service not known',
    'psycopg2.OperationalError: could not translate host name "db" to address: Temporary failure in name resolution',
    'java.net.UnknownHostException: db',
    'dial tcp: lookup db on 127.0.0.11:53: no such host',
    'nginx: [emerg] host not found in upstream "api" in /etc/nginx/conf.d/default.conf:5',
    'SQLSTATE[HY000] [2002] php_network_getaddresses: getaddrinfo for db failed: Try again',
    'error communicating with database: failed to lookup address information: Try again',
    "nc: bad address 'db'",
  ],
  'refused-at-localhost': [
    'Error: connect ECONNREFUSED 127.0.0.1:5432',
    'Connection to localhost:5432 refused. Check that the hostname and port are correct',
  ],
  'unreachable-database': [
    "Error: P1001: Can't reach database server at `db:5432`",
    'com.mysql.cj.jdbc.exceptions.CommunicationsException: Communications link failure',
    'org.postgresql.util.PSQLException: The connection attempt failed.',
  ],
  refused: ['ConnectionRefusedError: [Errno 111] Connection refused'],
  'no-answer': [
    'Error: connect ETIMEDOUT 10.0.3.7:6379',
    'dial tcp 10.0.3.7:5432: i/o timeout',
    'java.net.SocketTimeoutException: Connect timed out',
  ],
  'untrusted-certificate': [
    'Error: self-signed certificate in certificate chain',
    'ssl.SSLCertVerificationError: [SSL: CERTIFICATE_VERIFY_FAILED] certificate verify failed',
    'tls: failed to verify certificate: x509: certificate signed by unknown authority',
    'sun.security.validator.ValidatorException: PKIX path building failed',
    'The remote certificate was rejected by the provided RemoteCertificateValidationCallback.',
    'invalid peer certificate: UnknownIssuer',
  ],
  'rejected-login': [
    'FATAL:  password authentication failed for user "app"',
    "Error: Access denied for user 'app'@'10.0.1.5' (using password: YES)",
    'ReplyError: WRONGPASS invalid username-password pair or user is disabled.',
  ],
  'unreadable-address': [
    'java.sql.SQLException: No suitable driver found for postgres://db/shop',
    "sqlalchemy.exc.NoSuchModuleError: Can't load plugin: sqlalchemy.dialects:postgres",
    'MongoParseError: Invalid scheme, expected connection string to start with "mongodb://"',
  ],
  'unknown-database': [
    'FATAL:  database "shop" does not exist',
    "java.sql.SQLSyntaxErrorException: Incorrect database name ''",
    "Error: Unknown database 'shop'",
  ],
  'missing-table': [
    'django.db.utils.ProgrammingError: relation "auth_user" does not exist',
    'QueryFailedError: relation "orders" does not exist',
    "SQLSTATE[42S02]: Base table or view not found: 1146 Table 'shop.sessions' doesn't exist",
    'The table `public.User` does not exist in the current database.',
    'ActiveRecord::PendingMigrationError (Migrations are pending.)',
    'org.hibernate.tool.schema.spi.SchemaManagementException: Schema-validation: missing table [tasks]',
    'sqlite3.OperationalError: no such table: notes',
  ],
  'other-schema': ['FATAL:  database "shop" does not exist', "Error: Unknown database 'shop'"],
  'missing-extension': ['ERROR:  extension "vector" is not available'],
  'unanswered-aws-call': [
    'botocore.exceptions.EndpointConnectionError: Could not connect to the endpoint URL: "http://aws-is-not-emulated.invalid:9/"',
    'Error: connect ECONNREFUSED 127.0.0.1:9',
    'Error: getaddrinfo EAI_AGAIN cognito-idp.eu-west-1.amazonaws.com',
  ],
  'unemulated-resource': [
    'botocore.errorfactory.ResourceNotFoundException: An error occurred (ResourceNotFoundException) when calling the CreateLogStream operation: The specified log group does not exist.',
    'An error occurred (NotFoundException) when calling the Encrypt operation: Invalid keyId 1234',
  ],
  'unsent-mail': [
    "smtplib.SMTPAuthenticationError: (535, b'Authentication Credentials Invalid')",
    'Error: Invalid login: 535-5.7.8 Username and Password not accepted',
  ],
  'missing-file': [
    "Error: ENOENT: no such file or directory, open '/app/config.json'",
    'java.nio.file.NoSuchFileException: /keys/private.pem',
  ],
  'denied-file': [
    "Error: EACCES: permission denied, mkdir 'logs'",
    "PermissionError: [Errno 13] Permission denied: '/app/cache'",
  ],
};

const ALL = Object.keys(SYMPTOMS) as (keyof typeof SYMPTOMS)[];
const HOST = { name: 'db.corp.internal', reason: '', hint: '', isRemote: true } as const;

for (const symptom of ALL)
  test(`frameworks show the symptom ${symptom}`, () => {
    assert.deepEqual(
      LINES[symptom].filter((line) => !showsSymptom(line, symptom)),
      [],
    );
  });

test('advice and excuses agree on a failed connection', () => {
  const kinds = [
    'unknown-host',
    'refused',
    'refused-at-localhost',
    'unreachable-database',
    'no-answer',
  ] as const;
  for (const line of kinds.flatMap((kind) => LINES[kind]))
    assert.deepEqual(
      [isFailedRequest(line), findOutputCause([line]) !== undefined],
      [true, true],
      line,
    );
});

test('ordinary output shows no symptom', () => {
  const lines = [
    'Listening on http://0.0.0.0:8080',
    'INFO  [alembic.runtime.migration] Will assume transactional DDL.',
    'Using the queue https://sqs.us-east-1.amazonaws.com/123456789012/jobs',
    'Connected to shop.cxvymcc1nh75.us-east-1.rds.amazonaws.com:5432',
  ];
  assert.deepEqual(
    lines.filter((line) => showsSymptom(line, ...ALL)),
    [],
  );
});

test('a blocked database is no unanswered call of an AWS service', () => {
  const line = 'Error: connect ETIMEDOUT shop.cxvymcc1nh75.us-east-1.rds.amazonaws.com:5432';
  const task = { spec: { containers: [] }, containers: {}, owner: {} } as never;
  const findCause = (text: string) =>
    findLocalCause('web', { exitCode: 1, outOfMemory: false, logTail: [text] }, task, true);
  assert.equal(findCause(line), undefined);
  assert.equal(findCause(LINES['unanswered-aws-call'][0] ?? '')?.isDoubt, true);
});

const WORDS = [
  'author',
  'token',
  'connection_error',
  'host',
  'database',
  'timeout',
  'bucket',
  'refused',
  'sql',
  'request_failed',
  'unavailable',
];
const CRASHES: readonly ((word: string) => readonly string[])[] = [
  (word) => [
    'Traceback (most recent call last):',
    '  File "/app.py", line 3, in <module>',
    `    post.${word}`,
    `AttributeError: 'NoneType' object has no attribute '${word}'`,
  ],
  (word) => [
    'Traceback (most recent call last):',
    '  File "/app.py", line 3, in <module>',
    `KeyError: '${word}'`,
  ],
  (word) => [
    '/app/index.js:4',
    `post.${word}.catch((error) => reconnect());`,
    '     ^',
    '',
    `TypeError: Cannot read properties of undefined (reading '${word}')`,
    '    at main (/app/index.js:4:6)',
    'Node.js v22.11.0',
  ],
  (word) => [
    `org.springframework.beans.factory.BeanCreationException: Error creating bean with name '${word}Connector'`,
    `Caused by: java.lang.NullPointerException: Cannot invoke "Post.${word}()" because "post" is null`,
  ],
  (word) => [
    'Waiting for requests',
    `app.rb:3:in 'main': undefined method '${word}' for nil (NoMethodError)`,
  ],
];

test('no word excuses a programming error, but an earlier failed request does', () => {
  forEachSeed(60, (seed) => {
    const random = seedRandom(String(seed));
    const output =
      CRASHES[seed % CRASHES.length]?.(WORDS[nextInt(random, WORDS.length)] ?? '') ?? [];
    for (const dependency of [HOST, { ...HOST, isAws: true } as const])
      assert.equal(explainsOutput(dependency, output, undefined, true), false, output.join('\n'));
    const failed = `Could not load the posts: getaddrinfo ENOTFOUND ${HOST.name}`;
    assert.equal(explainsOutput(HOST, [failed, ...output], undefined, true), true);
  });
});

test('a placeholder excuses a denied file only if the path has its value', () => {
  const placeholder = { kind: 'parameter', value: 'invented-name' } as const;
  const dependency = { name: 'the parameter Name', reason: '', hint: '', placeholder };
  for (const line of LINES['denied-file']) {
    assert.equal(explainsOutput(dependency, [line], undefined, true), false, line);
    const named = line.replace(/'$/, `/${placeholder.value}'`);
    assert.equal(explainsOutput(dependency, [named], undefined, true), true, named);
  }
});

test('a heading is quoted with the setting below it', () => {
  const frames = ['    at load (/app/config.js:9:11)', '', 'Node.js v22.11.0'];
  const outputs = [
    ['Error: The settings are invalid:', '  MAIL_PORT: expected a number', ...frames],
    ['Error: Invalid environment variables:', '', ' - MAIL_PORT is required', ...frames],
    [
      'pydantic_core.ValidationError: 1 validation error for Settings',
      'MAIL_PORT',
      '  Field required',
    ],
  ];
  for (const output of outputs)
    for (const quoted of [quoteError(output), summarizeOutput(output, 3)])
      assert.match(quoted.join('\n'), /MAIL_PORT/);
});
