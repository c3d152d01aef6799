// @slow
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { stringify } from 'yaml';
import {
  checkPullRequest,
  createChooser,
  type Files,
  listNewCodes,
  moveFile,
} from '../../support/generated-project.ts';
import { listSeeds, SEEDS } from '../../support/seeds.ts';
import { createServiceResources } from '../../support/stack-folder.ts';

const BASE = { 'infra/website.json': JSON.stringify({ Resources: createServiceResources() }) };
const RENDER = 'render-templates';

/** Returns a pipeline in which one job saves a path, and another job runs a command. */
type Pipeline = (saved: string, command: string) => Files;

const gitLab = (build: object, deploy: object, rest = {}) => ({
  '.gitlab-ci.yml': stringify({ ...rest, build: { script: RENDER, ...build }, deploy }),
});
const circle = (save: object, restore: object, run: string) => ({
  '.circleci/config.yml': stringify({
    jobs: { build: { steps: [{ run: RENDER }, save] }, deploy: { steps: [restore, { run }] } },
  }),
});
const buildSpec = (command: string, artifacts?: object) =>
  stringify({ version: 0.2, phases: { build: { commands: [command] } }, artifacts });

const PIPELINES: Record<string, Pipeline> = {
  'GitLab artifacts': (saved, script) => gitLab({ artifacts: { paths: [saved] } }, { script }),
  'inherited GitLab artifacts': (saved, script) =>
    gitLab(
      { extends: '.saves' },
      { needs: [{ job: 'build' }], script },
      { '.saves': { artifacts: { paths: [`$CI_PROJECT_DIR/${saved}`] } } },
    ),
  'a GitLab cache': (saved, script) => gitLab({}, { script }, { cache: { paths: [saved] } }),
  'a CircleCI workspace': (saved, run) =>
    circle(
      { persist_to_workspace: { root: '.', paths: [saved] } },
      { attach_workspace: { at: '~/project' } },
      run,
    ),
  'a CircleCI cache': (saved, run) =>
    circle({ save_cache: { key: 'a', paths: [saved] } }, { restore_cache: { key: 'a' } }, run),
  'CodeBuild artifacts': (saved, command) => ({
    'buildspec.yml': buildSpec(RENDER, { files: [saved] }),
    'buildspec-deploy.yml': buildSpec(command),
  }),
};
const SAVED = ['infra/rendered.json', './infra/', 'infra/*.json', '**/*.json'];

const deploy = (path: string) =>
  `aws cloudformation deploy --stack-name web --template-file ${path}`;

describe('a file that another job hands over', () => {
  for (const seed of listSeeds(Math.ceil(SEEDS / 200) * Object.keys(PIPELINES).length)) {
    const [name, create] = Object.entries(PIPELINES)[seed % Object.keys(PIPELINES).length] as [
      string,
      Pipeline,
    ];
    const saved = createChooser(seed).one(SAVED);
    test(`is not missing with ${name}, unlike a misspelled one (SEED=${seed})`, (t) => {
      const codes = ['infra/rendered.json', 'infra/webiste.json'].map((path) =>
        listNewCodes(checkPullRequest(t, BASE, { ...BASE, ...create(saved, deploy(path)) }).result),
      );
      assert.deepEqual(codes, [[], ['DEPLOY-COMMAND-INVALID']], saved);
    });
  }

  test('is not missing if a flow list ends with the redirection that writes it', (t) => {
    const pipeline = `deploy:
  before_script: ["jq . infra/website.json > rendered.json"]
  script: ${deploy('rendered.json')}
`;
    const { result } = checkPullRequest(t, BASE, { ...BASE, '.gitlab-ci.yml': pipeline });
    assert.deepEqual(listNewCodes(result), []);
  });

  test('is missing if the job declines the artifacts', (t) => {
    const job = { dependencies: [], script: deploy('rendered.json') };
    const head = { ...BASE, ...gitLab({ artifacts: { paths: ['rendered.json'] } }, job) };
    assert.equal(checkPullRequest(t, BASE, head).code, 2);
  });

  test('is missing if the change renames it in a directory that moves to a workspace', (t) => {
    const head = {
      ...BASE,
      ...circle(
        { persist_to_workspace: { root: 'infra', paths: ['.'] } },
        { attach_workspace: { at: 'workspace' } },
        deploy('workspace/website.json'),
      ),
    };
    assert.equal(checkPullRequest(t, BASE, head).code, 0);
    const renamed = moveFile(head, 'infra/website.json', 'infra/shop.json');
    assert.equal(checkPullRequest(t, head, renamed).code, 2);
  });

  test('can be copied into an image', (t) => {
    const base = { ...BASE, 'web/Dockerfile': 'FROM nginx:1.27\n', 'web/pages/index.html': '' };
    const Dockerfile = 'FROM nginx:1.27\nCOPY pages /usr/share/nginx/html\n';
    const script = 'docker build -t web -f web/Dockerfile .';
    const codes = [['pages/index.html'], ['other']].map((paths) => {
      const head = {
        ...base,
        'web/Dockerfile': Dockerfile,
        ...gitLab({ artifacts: { paths } }, { script }),
      };
      return listNewCodes(checkPullRequest(t, base, head).result);
    });
    assert.deepEqual(codes, [[], ['IMAGE-BUILD-FAILED']]);
  });
});
