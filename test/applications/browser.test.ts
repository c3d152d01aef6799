/** Uses real applications in Chromium, from the URL that `deploy` prints. */
import assert from 'node:assert/strict';
import { cpSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { chromium } from 'playwright-core';
import { createDockerCli } from '../docker/docker-cli.ts';
import { buildPublicStack } from '../docker/public-stack.ts';
import { buildStandIn } from '../docker/stand-ins.ts';
import { findChromium } from '../support/chromium.ts';
import { createTempDir } from '../support/command.ts';
import { ROOT } from '../support/root.ts';

const PASSWORD = 'test-password';

async function listen(t: TestContext, server) {
  await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve));
  t.after(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${server.address().port}`;
}

async function open(t: TestContext, standIns: string[], files = {}, stack = {}) {
  const context = createTempDir(t);
  for (const [name, from] of Object.entries(files))
    cpSync(String(from), join(context, name), { recursive: true });
  for (const name of standIns)
    cpSync(join(ROOT, 'test/docker/stand-ins', name), context, { recursive: true });
  const image = `registry.invalid/${standIns.at(-1)}:1`;
  await buildStandIn(context, image);
  const cli = createDockerCli(t);
  const template = buildPublicStack(image, stack);
  cli.write('web.yml', standIns[0] === 'django' ? template.replaceAll('8080', '8000') : template);
  const { stdout } = await cli.run('deploy web.yml --runtime docker');
  const url = /^Open +(\S+)/m.exec(stdout)?.[1] ?? assert.fail(stdout);
  // Chromium sends all but loopback requests to its proxy, including redirects and WebSockets.
  const outside: string[] = [];
  const refuse = (request) => outside.push(request.url) && request.socket.destroy();
  const proxy = await listen(t, createServer(refuse).on('connect', refuse));
  const browser = await chromium.launch({
    executablePath: findChromium(),
    args: [`--proxy-server=${proxy}`],
  });
  t.after(() => browser.close());
  const listEscapes = () => outside.filter((one) => /example\.com|\ba\.io|amazonaws/.test(one));
  return { url, page: await browser.newPage(), listEscapes };
}

test('Django with production settings accepts a login, but no form from a foreign origin', async (t) => {
  const { url, page, listEscapes } = await open(t, ['django', 'django-admin'], {
    '.': process.env['OVERCAST_TEST_WHEELS'],
  });
  await page.goto(`${url}/admin/`);
  await page.fill('[name=username]', 'admin');
  await page.fill('[name=password]', PASSWORD);
  await page.click('[type=submit]');
  await page.waitForSelector('text=Site administration');

  // The token is valid, so only the origin can be refused.
  const token = await page.inputValue('[name=csrfmiddlewaretoken]');
  const form = `<!doctype html><form method=post action="${url}/admin/logout/"><input name=csrfmiddlewaretoken value=${token}><button>Go</button>`;
  await page.goto(
    await listen(
      t,
      createServer((_, response) => response.end(form)),
    ),
  );
  const [refusal] = await Promise.all([page.waitForResponse(/logout/), page.click('button')]);
  assert.equal(refusal.status(), 403);
  assert.deepEqual(listEscapes(), []);

  await assert.rejects(page.goto('https://notes.example.com'));
  assert.notDeepEqual(listEscapes(), [], 'the proxy sees a request for a public name');
});

test('WordPress is installed, and serves an uploaded file', async (t) => {
  await buildStandIn('mariadb', 'mariadb:10.11');
  const { url, page, listEscapes } = await open(
    t,
    ['wordpress'],
    { 'wordpress.tar': process.env['OVERCAST_TEST_WORDPRESS'] },
    {
      variables: '{ Name: DB_HOST, Value: !GetAtt Data.Endpoint.Address }',
      resources: `  Data: { Type: AWS::RDS::DBInstance, Properties: { Engine: mariadb, EngineVersion: '10.11', DBInstanceClass: db.t3.micro, AllocatedStorage: '20', DBName: blog, MasterUsername: blog, MasterUserPassword: ${PASSWORD} } }`,
    },
  );
  await page.goto(url);
  await page.fill('#weblog_title', 'Notes');
  await page.fill('#user_login', 'admin');
  await page.fill('#admin_email', 'admin@example.test');
  const password = await page.getAttribute('#pass1', 'data-pw');
  await page.click('#submit');
  await page.click('text=Log In');
  await page.waitForSelector('#user_login:focus');
  await page.fill('#user_login', 'admin');
  await page.fill('#user_pass', password);
  await page.click('#wp-submit');
  await page.waitForSelector('#adminmenu');
  await page.goto(`${url}/wp-admin/media-new.php`);
  await page.setInputFiles('.moxie-shim input', {
    name: 'note.txt',
    mimeType: 'text/plain',
    buffer: Buffer.from('A note'),
  });
  const link = await page.getAttribute('.copy-attachment-url', 'data-clipboard-text');
  assert.equal(await (await page.goto(link)).text(), 'A note');
  await page.goto(url);
  assert.equal(await page.title(), 'Notes');
  assert.deepEqual(listEscapes(), []);
});

test('a WebSocket, an event stream and an upload of 100 MB pass', async (t) => {
  const { url, page, listEscapes } = await open(t, ['mirror']);
  await page.goto(url);
  const received = await page.evaluate(`(async () => {
    const next = (source) => new Promise((resolve, reject) => Object.assign(source, { onmessage: ({ data }) => resolve(data), onerror: reject }));
    const socket = new WebSocket('ws://' + location.host);
    socket.onopen = () => socket.send('hello');
    const upload = () => fetch('/', { method: 'POST', body: new Blob([new Uint8Array(1e8)]) });
    return [await next(socket), await next(new EventSource('/events')), (await (await upload()).json()).size];
  })()`);
  assert.deepEqual(received, ['https://notes.example.com', 'first', 1e8]);
  assert.deepEqual(listEscapes(), []);
});
