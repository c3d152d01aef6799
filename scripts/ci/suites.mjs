// What `.ci/run` runs. See docs/contributing/testing.md.
// A stage has a name, the minutes after which it counts as hung, and a shell command.
// A path stands for every file whose path starts with it.

/** The gate names the suites whose paths differ from this commit. */
export const LAST_RELEASE = { version: '0.13.0', commit: 'dd8c2a2a0' };

/** The recorded times of the gate's slow tests must fit this. Three processes share them. */
export const GATE_TEST_SECONDS_MAX = 2200;

const under = (prefix, ...names) => names.map((name) => prefix + name);

/** The gate runs these even if a suite has them. They protect secrets, files, accounts and released behavior. */
export const SAFETY_TESTS = [
  'test/compatibility/',
  'test/e2e/cdk.test.ts',
  'test/e2e/private-state',
  'test/integration/finding-samples/earned-pass',
  'test/simulation/write-faults',
  'test/simulation/live-values',
  'test/unit/base/sdk/read-only',
  ...under('test/integration/check/', 'app-credentials', 'base-isolation', 'masking', 'safe-fixes'),
  ...under('test/integration/migrate/', 'owned-files', 'protect', 'retain'),
  ...under('test/simulation/check-laws/', 'no-password-in-output', 'no-secret-in-output'),
];

const MAIN_JOB = under(
  'test/docker/',
  'engines.',
  'check.',
  'released-state.',
  'builds.',
  'data-stores.',
  'load-balancers.',
).join(' ');

/** `npm ci` builds the package. No later stage builds it again. */
export const BUILD = ['build', 10, 'npm ci --no-audit --no-fund'];
export const CODE = ['code', 5, 'npm run check:code'];
export const PYTHON = [
  'python',
  5,
  'scripts/with-python.sh "ruff==0.17.9 mypy==2.5.0" scripts/check-python.sh',
];
const QUICK = ['quick', 8, 'scripts/without-root.sh npm test'];

export const GATE = [
  CODE,
  PYTHON,
  QUICK,
  ['slow', 25, 'scripts/without-root.sh npm test -- --part=gate'],
  ['tarball', 8, 'npm run test:package -- tarball'],
  ['main-job', 20, `scripts/with-docker.sh npm test -- ${MAIN_JOB}`],
];

const ENGINE_PATHS = [
  ...under('src/runtime/', 'docker/', 'containers/', 'backing/', 'backends/'),
  ...under('src/deploy/', 'containers/', 'execution/'),
  'src/features/stacks/docker/',
  'src/runtime/loop/',
  'src/features/check/simulate/',
  ...under('scripts/', 'with-docker', 'build-test-rootfs', 'shell/'),
  'test/docker/',
];
const PACKAGE_PATHS = [
  'bin/',
  'package',
  'tsconfig',
  'scripts/build',
  'scripts/package/',
  'src/base/host/',
];

/**
 * A suite is due after a change to its `paths` or its `nodeTests`. The latter need only Node.js, and the
 * slow ones among them run with the suite instead of the gate.
 */
export const SUITES = {
  node: {
    paths: ['src/', 'data/', 'docs/contributing/specification/', 'test/support/'],
    nodeTests: [
      ...under('test/integration/finding-samples/', 'explained', 'renames', 'stack-boundaries'),
      ...under(
        'test/integration/check/',
        'base-packages',
        'blocked-changes',
        'cache',
        'causes',
        'excuses',
        'explain-history',
        'select-environments',
        'earlier-base',
        'refused-values',
        'project-values',
        'stated-project',
        'whole-harm',
        'next-tasks',
        'repairs',
        'own-images',
        'outside-dependencies',
        'one-value',
      ),
      ...under(
        'test/simulation/check-laws/',
        'attached-stacks',
        'conditional-trials',
        'trial-limit',
        'readings',
        'never-worked',
        'other-names',
        'earlier-links',
        'plausible-values',
        'printed-suppression',
        'stored-values',
        'unused-files',
        'way-back',
        'known-harm',
        'same-project',
        'weak-references',
        'base-hides-nothing',
        'stack-boundaries',
        'hidden-faults',
        'judged-alone',
      ),
      'test/e2e/vanished-entries',
      'test/simulation/recovery',
      'test/simulation/cluster',
      'test/simulation/deletion-recovery',
      'test/stories/routes',
      'test/simulation/ahead-of-aws',
      'test/simulation/earned-state',
      'test/simulation/linear-state',
      'test/simulation/provisional-stacks',
      'test/simulation/affected-stacks',
      'test/integration/ecs/troubleshooting',
      ...under(
        'test/integration/',
        'account/combined',
        'account/linked-stacks',
        'agreeing-guesses',
        'growing-capacity',
      ),
    ],
    stages: [
      QUICK,
      ['full', 40, 'scripts/without-root.sh npm run test:full'],
      ['rules', 2, 'node scripts/check-rules.mjs dist/test-titles/{quick,full}.txt | tail -n 2'],
    ],
  },
  docker: {
    paths: [...ENGINE_PATHS, 'scripts/in-shards', 'data/cognito-', 'data/emulator-'],
    nodeTests: [
      ...under('test/integration/check/', 'judged-starts', 'watched-starts', 'faulty-stack-starts'),
      ...under('test/integration/prediction/', 'containers', 'watched-failures'),
      'test/integration/finding-samples/missing-images',
      'test/integration/finding-samples/validated',
      'test/simulation/check-laws/certainty',
      'test/simulation/container-inputs',
      'test/integration/stacks/project-containers',
      'test/integration/stacks/arm-daemon',
      'test/integration/check/dockerfile-steps',
    ],
    stages: [['docker', 75, 'scripts/in-shards.sh 2 scripts/with-docker.sh npm run test:docker']],
  },
  engines: {
    paths: [...ENGINE_PATHS, 'scripts/with-podman'],
    stages: [
      ['docker-20.10', 15, 'scripts/with-docker.sh --engine 20.10 npm run test:engines'],
      ['docker-newest', 15, 'scripts/with-docker.sh --engine testing npm run test:engines'],
      ['podman', 15, 'scripts/with-podman.sh npm run test:engines'],
    ],
  },
  kubernetes: {
    paths: [
      ...under(
        'src/runtime/',
        'kubernetes/',
        'containers/',
        'backends/kubernetes/',
        'backends/containers/',
      ),
      ...under('scripts/', 'with-kubernetes', 'shell/'),
      'test/kubernetes/',
    ],
    nodeTests: ['test/integration/kubernetes/'],
    stages: [['kubernetes', 40, 'scripts/with-kubernetes.sh npm run test:kubernetes']],
  },
  terraform: {
    paths: [
      'src/features/migrate/',
      'src/cli/migrate/',
      'scripts/with-terraform',
      'test/terraform/',
    ],
    nodeTests: ['test/integration/migrate', 'test/unit/features/migrate/'],
    stages: [['terraform', 60, 'scripts/with-terraform.sh npm run test:terraform']],
  },
  clients: {
    paths: [
      ...under('src/', 'features/serve/', 'features/account/', 'features/explain/', 'base/sdk/'),
      'scripts/with-clients',
      'test/clients/',
    ],
    nodeTests: [
      ...under('test/integration/', 'account/combined', 'remote/', 'serve/'),
      'test/unit/features/serve/',
    ],
    stages: [['clients', 30, 'scripts/with-clients.sh npm run test:clients']],
  },
  cdk: {
    paths: [
      ...under(
        'src/',
        'cdk/',
        'analysis/cdk-advice/',
        'deploy/targets/cdk/',
        'features/check/open/app-inputs/',
      ),
      ...under('scripts/', 'with-cdk', 'with-python'),
      'test/cdk/',
    ],
    nodeTests: [
      'test/integration/cdk/',
      ...under('test/integration/check/', 'app-', 'cdk-plugin', 'missing-inputs'),
    ],
    stages: [['cdk', 30, 'scripts/with-cdk.sh npm run test:cdk']],
  },
  sam: {
    paths: [
      'src/input/language/transforms/sam/',
      ...under('scripts/', 'with-sam', 'with-python'),
      'test/sam/',
    ],
    stages: [['sam', 15, 'scripts/with-sam.sh npm run test:sam']],
  },
  browser: {
    paths: ['src/output/render/reports/', 'scripts/with-chromium', 'test/browser/'],
    stages: [['browser', 15, 'scripts/with-chromium.sh npm run test:browser']],
  },
  applications: {
    paths: [
      'src/runtime/backing/',
      'data/entry-proxy',
      'scripts/with-applications',
      'test/applications/',
    ],
    stages: [
      [
        'applications',
        20,
        'scripts/with-chromium.sh scripts/with-applications.sh scripts/with-docker.sh npm run test:applications',
      ],
    ],
  },
  servers: {
    paths: [
      'src/runtime/backing/data/',
      'src/base/common/local-servers',
      'scripts/with-servers',
      'test/servers/',
    ],
    stages: [
      ['servers', 25, 'scripts/with-servers.sh scripts/with-docker.sh npm run test:servers'],
    ],
  },
  'pull-requests': {
    paths: [
      ...under('src/', 'features/check/', 'features/stacks/', 'deploy/'),
      'docs/guides/ci.md',
      'test/pull-requests/',
    ],
    stages: [['pull-requests', 60, 'scripts/with-docker.sh npm run test:pull-requests']],
  },
  editors: {
    paths: ['src/cli/lsp/', 'src/cli/mcp/', 'editors/', 'test/editors/'],
    nodeTests: [...under('test/e2e/', 'lsp/', 'mcp'), 'test/integration/check/mcp-tools'],
    stages: [
      ['editors', 15, 'scripts/with-conda.sh nvim=0.12.2 unzip=6.0 -- npm run test:editors'],
    ],
  },
  package: {
    paths: [...PACKAGE_PATHS, 'scripts/check-package', 'src/testing/', 'templates/'],
    stages: [['package', 20, 'npm run test:package']],
  },
  wine: {
    paths: [...PACKAGE_PATHS, 'scripts/check-wine', 'scripts/with-wine'],
    stages: [['wine', 30, 'scripts/with-wine.sh --install && npm run test:wine']],
  },
  action: {
    paths: [
      ...PACKAGE_PATHS,
      'action.yml',
      '.ci/',
      '.github/',
      'scripts/',
      'docs/guides/ci',
      'test/ci/',
    ],
    stages: [
      [
        'action',
        20,
        'scripts/with-conda.sh actionlint=1.7.12 shellcheck=0.11.0 make=4.4.1 -- npm run test:ci',
      ],
    ],
  },
};
