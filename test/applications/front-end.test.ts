/** Uses a single-page application in Chromium, from the URL that `deploy` prints. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { chromium } from 'playwright-core';
import { openFrontEndProject } from '../docker/front-end-project.ts';
import { findChromium } from '../support/chromium.ts';

const SCRIPT = `const presign = async (action) => (await fetch('/api/' + action + '/note')).json();
const show = async () => {
  const response = await fetch(await presign('get_object'));
  document.querySelector('p').textContent = location.pathname + ': ' + (response.ok ? await response.text() : 'none');
};
document.querySelector('button').onclick = async () => {
  await fetch(await presign('put_object'), { method: 'PUT', body: new Blob(['uploaded']) });
  await show();
};
await show();`;

// The bucket has a second CORS rule for another origin. Source: S3 guide, "How does Amazon S3 evaluate the CORS configuration on a bucket?"
test('a deep link loads, uploads with a presigned URL, and shows the file after a restart', async (t) => {
  const { cli, deploy } = openFrontEndProject(t, {
    'dist/index.html':
      '<!doctype html><button>Upload</button><p></p><script type="module" src="/assets/index.js"></script>',
    'dist/assets/index.js': SCRIPT,
    'overcast-cfn.yml': 'buckets: { Site: dist }',
  });
  const { url } = await deploy();
  const browser = await chromium.launch({ executablePath: findChromium() });
  t.after(() => browser.close());
  const page = await browser.newPage();
  const hosts = new Set<string>();
  page.on('request', (request) => hosts.add(new URL(request.url()).hostname));
  await page.goto(`${url}/notes/7`);
  await page.waitForSelector('text=notes/7: none');
  await page.click('button');
  await page.waitForSelector('text=notes/7: uploaded');

  assert.equal((await cli.run('stop web')).code, 0);
  await deploy();
  await page.reload();
  await page.waitForSelector('text=notes/7: uploaded');
  assert.deepEqual([...hosts], ['127.0.0.1']);
});
