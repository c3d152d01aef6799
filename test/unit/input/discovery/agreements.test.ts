import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import {
  listProjectFiles,
  loadAgreements,
  type Term,
} from '../../../../src/input/discovery/index.ts';
import { writeProjectFolder } from '../../../support/project-folder.ts';

type Source = string | Record<string, string>;
/** The task is `old>new`, or one value. The source is unchanged without `head`. */
type Case = readonly [title: string, task: string, base: Source, head?: Source];

const ROUTE = "app.get('/live', ok)";
const MOUNTED = "app.use('/v1', router)\nrouter.get('/live', ok)";
const READ = 'url = os.environ["DB_URL"]';

const BROKEN: readonly Case[] = [
  [
    'the new path is only in a comment and a test',
    '/live>/up',
    { 'a.js': `${ROUTE} // not '/up'`, 'a.test.js': "get('/up')" },
  ],
  ['the check loses the start of a route', '/v1/live>/live', "app.get('/v1/live', ok)"],
  ['the check loses the prefix of a router', '/v1/live>/live', MOUNTED],
  ['the check leaves the root', '/>/live', "@app.route('/')"],
  ['the check moves to a root that has no route', '/live>/', ROUTE],
  [
    'the image keeps its own check',
    '/live>/up',
    { Dockerfile: 'FROM a\nHEALTHCHECK CMD curl http://localhost:80/live' },
  ],
  ['a Django route is renamed', '/live/', 'path("live/", views.live)', 'path("up/", views.live)'],
  ['a Spring route is renamed', '/live', '@GetMapping("/live")', '@GetMapping("/livez")'],
  ['a route is commented out', '/live', ROUTE, `// ${ROUTE}`],
  ['a router gets another prefix', '/v1/live', MOUNTED, MOUNTED.replace('v1', 'v2')],
  [
    'a route file is renamed',
    '/api/live',
    { 'app/api/live/route.ts': 'ok' },
    { 'app/api/up/route.ts': 'ok' },
  ],
  [
    'a route is renamed in a module of its name',
    '/live',
    { 'routes/live.js': ROUTE },
    { 'routes/live.js': "app.get('/up', ok)" },
  ],
  ['the sides get different paths', '/live>/up', ROUTE, "app.get('/upp', ok)"],
  [
    'a prebuilt image has its route elsewhere',
    '/live>/up',
    { Dockerfile: 'FROM a\nCOPY target/a.jar .', 'src/A.java': '@Path("/live")' },
  ],
  ['Go keeps its port', '8000>9000', 'http.ListenAndServe(":8000", nil)'],
  [
    'nginx leaves the exposed port',
    '8000',
    { Dockerfile: 'FROM a\nCOPY a.conf .\nEXPOSE 8000', 'a.conf': 'listen 8000;' },
    { Dockerfile: 'FROM a\nCOPY a.conf .\nEXPOSE 8000', 'a.conf': 'listen 80;' },
  ],
  [
    'a log message keeps the old port',
    '8000',
    "app.listen(8000, () => console.log('port 8000'))",
    "app.listen(9000, () => console.log('port 8000'))",
  ],
  ['a variable with a default is renamed', 'DB_URL>DB_URI', "ENV['DB_URL'] || 'local'"],
  ['a required variable is deleted', 'DB_URL>', READ],
  ['Rust reads another variable', 'DB_URL', 'env::var("DB_URL")', 'env::var("PG_URL")'],
  [
    'a constant keeps the name of a renamed variable',
    'DB_URL',
    'const DB_URL = process.env.DB_URL',
    'const DB_URL = process.env.PG_URL',
  ],
  [
    'a destructured variable is renamed',
    'DB_URL',
    'const { DB_URL } = process.env',
    'const { PG_URL } = process.env',
  ],
];

const SOUND: readonly Case[] = [
  ['the source never had the path', '/live>/up', 'serve()'],
  ['both paths have a route', '/live>/up', `${ROUTE}\napp.get('/up', ok)`],
  ['a route moves to another file', '/live', ROUTE, { 'b.js': ROUTE }],
  ['a route is divided', '/v1/live', "app.get('/v1/live', ok)", MOUNTED],
  ['a route is computed', '/live', ROUTE, "const name = 'live'\napp.get('/' + name, ok)"],
  ['a route gets an optional letter', '/live', ROUTE, "app.get('/livez?', ok)"],
  ['a controller names the route', '/live', 'app.MapGet("/live", Ok)', 'class LiveController {}'],
  [
    'a library takes over while another route is added',
    '/live',
    ROUTE,
    "app.use(liveness())\napp.get('/orders', list)",
  ],
  [
    'the check moves to a controller',
    '/>/live',
    { 'Program.cs': 'app.MapGet("/", Ok)', 'LiveController.cs': '[Route("[controller]")]' },
  ],
  [
    'a dependency serves the new path',
    '/live>/actuator/health',
    { 'A.java': '@GetMapping("/live")', 'pom.xml': 'starter-actuator' },
  ],
  ['every path is served', '/live>/up', 'location /live {}\ntry_files $uri /index.html;'],
  ['a route has a parameter', '/live>/probe/db', `${ROUTE}\napp.get('/probe/:name', ok)`],
  ['a client stops calling the path', '/live', "fetch('/live')", ''],
  [
    'a filter stops naming a path of a library',
    '/live',
    'http.requestMatchers("/live").permitAll()',
    '',
  ],
  [
    'the image does not copy the file',
    '8000>80',
    { Dockerfile: 'FROM a\nCOPY b.conf .', 'a.conf': 'listen 8000;', 'b.conf': '' },
  ],
  ['a port becomes a constant', '8000', 'listen(8000)', 'const P = 8000\nlisten(P)'],
  ['a delay equals the port', '3000', 'sleep(3000)', 'sleep(5000)'],
  ['an unused variable is deleted', 'DB_URL>', { 'README.md': READ, 'a.py': `# ${READ}` }],
  ['a variable with a default is deleted', 'DB_URL>', 'os.getenv("DB_URL", "local")'],
  [
    'a variable with a default in the next line is deleted',
    'DB_URL>',
    'url := os.Getenv("DB_URL")\nif url == "" {\nurl = "local"\n}',
  ],
  [
    'the image sets the deleted variable',
    'DB_URL>',
    { Dockerfile: 'FROM a\nCOPY . .\nENV DB_URL=a', 'a.py': READ },
  ],
  [
    'only another application reads the variable',
    'DB_URL>',
    { 'job/Dockerfile': 'FROM a', 'job/a.py': READ },
  ],
  [
    'only an ignored file reads the variable',
    'DB_URL>',
    { '.dockerignore': 'job', 'job/a.py': READ },
  ],
  ['the source stops reading a variable', 'DB_URL', READ, 'level = os.environ["LOG_LEVEL"]'],
  [
    'one optional setting gives way to another',
    'OLD_MENU',
    'if (process.env.OLD_MENU) a()',
    'if (process.env.TRACE_SQL) b()',
  ],
  ['the source accepts both names', 'DB_URL>PG_URL', 'process.env.PG_URL ?? process.env.DB_URL'],
];

function toTerms(value: string): readonly Term[] {
  const other = /^\d/.test(value) ? 'port' : 'variable';
  return value ? [{ kind: value.startsWith('/') ? 'path' : other, value, role: 'same' }] : [];
}

for (const one of [...BROKEN, ...SOUND]) {
  const [title, task, base, head = base] = one;
  test(`the task and the source ${BROKEN.includes(one) ? 'disagree' : 'agree'} if ${title}`, async (t) => {
    const open = (source: Source, value: string) => {
      const own = typeof source === 'string' ? { 'main.src': source } : source;
      const context = writeProjectFolder(t, { Dockerfile: 'FROM a\nCOPY . .', ...own });
      return {
        context,
        dockerfile: join(context, 'Dockerfile'),
        terms: toTerms(value),
        command: '',
        hasEnvironmentFiles: false,
      };
    };
    const [from = '', to = from] = task.split('>');
    const [old, next] = [open(base, from), open(head, to)];
    const versions = { base: listProjectFiles(old.context), head: listProjectFiles(next.context) };
    const { findDisagreements } = await loadAgreements();
    assert.equal(findDisagreements(versions, old, next).length, Number(BROKEN.includes(one)));
  });
}
