/** Signs in on the hosted page of a user pool in Chromium. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { chromium } from 'playwright-core';
import { buildSignInStack, openSignInProject } from '../docker/sign-in-project.ts';
import { findChromium } from '../support/chromium.ts';

test('the hosted page refuses a wrong password, and returns to the local application', async (t) => {
  const { url, pool, ClientId } = await openSignInProject(t).deploy(buildSignInStack());
  const browser = await chromium.launch({ executablePath: findChromium() });
  t.after(() => browser.close());
  const page = await browser.newPage();
  const hosts = new Set<string>();
  page.on('request', (request) => hosts.add(new URL(request.url()).hostname));
  const submit = async (password = '') => {
    await page.fill('#username', pool?.username ?? '');
    await page.fill('#password', password);
    await page.click('button');
  };
  // A single-page application starts with the URL from which it was loaded.
  const fromPage = `${pool?.url}/login?client_id=${ClientId}&response_type=code&redirect_uri=${url}/callback`;
  for (const start of [`${url}/start`, fromPage]) {
    await page.goto(start);
    await submit('Another-password-1');
    await page.waitForSelector('.error');
    await submit(pool?.password);
    await page.waitForURL(`${url}/callback?*`);
    const { node, python } = JSON.parse((await page.textContent('pre')) ?? '');
    assert.deepEqual([node, python.email], [true, 'test@example.com']);
  }
  assert.deepEqual([...hosts], ['127.0.0.1']);
});
