// Runs the samples from a local installation, and then each command that they print.
import assert from 'node:assert/strict';
import { exec } from 'node:child_process';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { createProject } from './project.mjs';

const CLI = 'npx --no -- overcast-cfn';
const DEPLOY = '--runtime simulation --capabilities CAPABILITY_IAM --progress none';
const SAMPLES = [
  'check tutorial',
  `deploy web-service.yml ${DEPLOY}`,
  `deploy worker.yml ${DEPLOY} --no-execute`,
  `deploy crash-loop.yml ${DEPLOY} --scenario crash-loop.scenario.yml`,
  'describe missing',
];
/** A printed command with one of these options is only parsed. */
const NEEDS_SERVER = /--runtime docker|--from-aws|--check-images/;
/** Verdicts, as opposed to invalid arguments and programs that the shell does not find. */
const VERDICT_CODES = [0, 1, 3];

export async function checkSamples(directory, tarball) {
  await createProject(directory, {}, ['--ignore-scripts', tarball]);
  cpSync(join(directory, 'node_modules/overcast-cfn/templates'), directory, { recursive: true });
  const printed = new Set();
  const follow = async ({ output }) => {
    assert.doesNotMatch(output, /(?<!npx --no -- )\bovercast-cfn [a-z]/);
    for (const [command] of output.matchAll(/npx --no -- overcast-cfn [^"\n]+/g)) {
      if (printed.has(command)) continue;
      printed.add(command);
      const isParsed = NEEDS_SERVER.test(command);
      const result = await runLine(directory, isParsed ? `${command} --help` : command);
      assert.ok(VERDICT_CODES.includes(result.code), `${command}\n${result.output}`);
      if (!isParsed) await follow(result);
    }
  };
  for (const sample of SAMPLES) await follow(await runLine(directory, `${CLI} ${sample}`));
  for (const command of ['check tutorial --apply', 'check tutorial', 'list'])
    assert.ok(printed.has(`${CLI} ${command}`), `No sample printed ${command}`);
}

/** Runs a line in a shell that has none of the variables of `npm run`. */
function runLine(cwd, line) {
  const own = Object.entries(process.env).filter(([name]) => !/^(npm_|OVERCAST_CFN_)/.test(name));
  return new Promise((resolve) => {
    exec(line, { cwd, env: Object.fromEntries(own) }, (error, stdout, stderr) =>
      resolve({ code: error ? error.code : 0, output: stdout + stderr }),
    );
  });
}
