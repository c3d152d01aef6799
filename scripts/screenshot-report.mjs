// Writes the tutorial's screenshot of an HTML report. Needs a build, and `chromium` on the PATH.
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';

const WOULD_HANG_OR_FAILED = [1, 3];
const root = fileURLToPath(new URL('..', import.meta.url));
const folder = mkdtempSync(join(tmpdir(), 'overcast-cfn-'));
try {
  const template = readFileSync(join(root, 'templates/web-service.yml'), 'utf8');
  writeFileSync(
    join(folder, 'web-service.yml'),
    template.replace('AssignPublicIp: ENABLED', 'AssignPublicIp: DISABLED'),
  );
  // A relative target keeps this machine's paths out of the report.
  const args =
    'web-service.yml --runtime simulation --capabilities CAPABILITY_IAM --report html=report.html';
  const { status, stderr } = spawnSync(
    process.execPath,
    [join(root, 'bin/overcast-cfn.js'), 'deploy', ...args.split(' ')],
    { cwd: folder, encoding: 'utf8' },
  );
  if (!WOULD_HANG_OR_FAILED.includes(status)) throw new Error(`Exit code ${status}: ${stderr}`);
  execFileSync(
    'chromium',
    [
      '--headless',
      '--hide-scrollbars',
      '--disable-lcd-text',
      '--disable-background-networking',
      '--window-size=960,464',
      // Chromium does not start its sandbox as root.
      ...(process.getuid?.() === 0 ? ['--no-sandbox'] : []),
      `--user-data-dir=${join(folder, 'profile')}`,
      `--screenshot=${join(root, 'docs/images/html-report.png')}`,
      pathToFileURL(join(folder, 'report.html')).href,
    ],
    { stdio: 'pipe' },
  );
} finally {
  rmSync(folder, { recursive: true });
}
