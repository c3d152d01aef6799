// Law: whatever becomes of its images, a deployment in containers has the errors of the simulation.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { getExitCode } from '../../../src/cli/exit-codes.ts';
import { createWorkspace } from '../../../src/deploy/workspace/workspace.ts';
import { runDeploy } from '../../../src/features/stacks/deploy.ts';
import { createTempDir } from '../../support/command.ts';
import { sampleCases } from '../../support/seeds.ts';
import { createVirtualEngine } from '../../support/virtual-engine.ts';
import { writeFiles } from '../check/sample-project.ts';
import { buildProject, CASES, isUpdate, TEMPLATE } from './cases.ts';

const UNREACHABLE = 'dial tcp: lookup registry.example.com: no such host';
const OBSTACLES = {
  'is missing': () =>
    createVirtualEngine(() => ({}), {
      probe: async (images) =>
        images[0]
          ? { usable: false, lacksImage: true, why: UNREACHABLE, hint: '' }
          : { usable: true, why: '' },
    }),
  'does not build': () =>
    createVirtualEngine(() => ({}), {
      build: async (builds) => {
        const failure = { cause: 'machine', message: UNREACHABLE, line: 1, output: [] };
        return new Map(
          builds.map(({ reference }) => [reference, { failure, lineText: 'FROM node' }]),
        );
      },
    }),
  crashes: () => createVirtualEngine(() => ({ exitsAfter: 0.5 })),
};

async function deploy(t: TestContext, files, workspace, options) {
  const directory = writeFiles(createTempDir(t), { ...files, 'app/Dockerfile': 'FROM node\n' });
  const { builds, ...others } = options;
  const { result } = await runDeploy(workspace, {
    target: join(directory, TEMPLATE),
    invent: true,
    ...(builds && { builds: { web: join(directory, 'app') } }),
    ...others,
  });
  const errors = result.diagnosis.filter(({ severity }) => severity === 'error');
  return { code: getExitCode(result), errors: errors.map(({ code }) => code) };
}

/** The simulation infers what its image does. */
const INFERRED = 'PROGRAM-MISSING';
const SAMPLES = Object.entries(CASES).filter(
  ([name, one]) =>
    !(
      name === INFERRED ||
      one.reason ||
      one.command ||
      one.calls ||
      one.files ||
      one.hiddenFiles ||
      isUpdate(one)
    ),
);

for (const [name, sample] of sampleCases(SAMPLES, (_, index) => index % 4 === 0))
  test(`${name}: an image hides no error, and adds no failure on AWS`, async (t) => {
    for (const version of ['failing', 'corrected'] as const) {
      const files = buildProject(sample, version);
      const expected = await deploy(t, files, createWorkspace(), { runtime: 'simulation' });
      const sound = await deploy(t, files, createVirtualEngine(() => ({})).workspace, {
        runtime: 'docker',
      });
      for (const [what, createEngine] of Object.entries(OBSTACLES)) {
        const options = { runtime: 'docker', builds: what === 'does not build' };
        const { code, errors } = await deploy(t, files, createEngine().workspace, options);
        const story = `The image of the ${version} version ${what}: ${code} ${errors}`;
        assert.deepEqual(
          expected.errors.filter((one) => !errors.includes(one)),
          [],
          story,
        );
        if (what === 'crashes') continue;
        if (expected.code !== 0) assert.ok([expected.code, sound.code].includes(code), story);
        else assert.ok(code === 5, story);
      }
    }
  });

test('an image that runs here is still missing from a repository that the stack creates', async (t) => {
  const template = JSON.parse(buildProject({}, 'corrected')[TEMPLATE]);
  const { Task } = template.Resources;
  template.Resources.Repository = { Type: 'AWS::ECR::Repository' };
  Task.Properties.ExecutionRoleArn = 'arn:aws:iam::000000000000:role/execution';
  Task.Properties.ContainerDefinitions[0].Image = { 'Fn::GetAtt': ['Repository', 'RepositoryUri'] };
  const files = { [TEMPLATE]: JSON.stringify(template) };
  const expected = await deploy(t, files, createWorkspace(), { runtime: 'simulation' });
  const run = (options) =>
    deploy(t, files, createVirtualEngine(() => ({})).workspace, { runtime: 'docker', ...options });
  assert.equal(expected.code, 1);
  assert.deepEqual(await run({}), expected);
  assert.deepEqual(await run({ assumeExisting: true }), { code: 0, errors: [] });
});
