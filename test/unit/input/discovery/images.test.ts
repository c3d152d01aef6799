import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import * as fc from 'fast-check';
import { findImages, getProjectSources } from '../../../../src/input/discovery/index.ts';
import { parseTemplate } from '../../../../src/input/template/index.ts';

const ECR = '111122223333.dkr.ecr.us-east-1.amazonaws.com';
const NODE = 'FROM node:22\nCMD ["node", "server.js"]\n';
const TWO = { 'one/Dockerfile': NODE, 'two/Dockerfile': NODE };
type Texts = { readonly [path: string]: string };

function toTask(containers: Texts, more = '') {
  const items = Object.entries(containers).map(
    ([name, image]) => `{ Name: ${name}, Image: ${image} }`,
  );
  return `${more}
Resources:
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties: { ContainerDefinitions: [${items.join(', ')}] }
`;
}

function find(template: string, texts: Texts, given: Texts = {}) {
  const files = {
    directory: '.',
    unread: new Map(),
    paths: Object.keys(texts).sort(),
    read: (path: string) => texts[path],
  };
  return findImages(
    files,
    [
      {
        name: 'shop',
        template: parseTemplate(template, 'shop.yml'),
        parameters: {},
        sources: getProjectSources(files),
      },
    ],
    given,
  );
}

async function summarize(template: string, texts: Texts) {
  const { images } = await find(template, texts);
  return images.map(({ image, dockerfile, match }) => `${image} ${dockerfile} ${match}`);
}

const ORDERS = toTask({ app: `${ECR}/orders:1` });
const PARAMETER = 'Parameters: { ImageUri: { Type: String } }';

describe('a build that tags the repository states the Dockerfile', () => {
  const cases: Texts = {
    'buildspec.yml':
      'env: { variables: { NAME: orders } }\nphases:\n  build:\n    commands:\n      - cd two\n      - docker build --pull -t $REGISTRY/$NAME:$TAG .\n',
    'deploy/push.sh': `#!/bin/sh\n# docker build -t orders one\necho docker build -t orders one\ndocker buildx build \\\n  --platform linux/amd64 -t local "$ROOT/two"\ndocker tag local:latest "$REGISTRY/\${NAME:-orders}"\n`,
    Makefile:
      'NAME ?= orders\nclean:\n\tcd one\nimage:\n\t@docker build --tag=$(NAME):$(TAG) two\n',
    '.github/workflows/run.yml': `env: { NAME: orders }\njobs:\n  push:\n    steps:\n      - working-directory: two\n        run: docker build -t \${{ steps.ecr.outputs.registry }}/\${{ env.NAME }} .\n`,
    '.github/workflows/action.yml': `jobs:\n  push:\n    steps:\n      - uses: docker/build-push-action@v6\n        with:\n          context: two\n          tags: \${{ vars.REGISTRY }}/orders:1\n`,
    'pipeline.yml':
      'Resources:\n  Repo: { Type: AWS::ECR::Repository, Properties: { RepositoryName: orders } }\n  Build:\n    Type: AWS::CodeBuild::Project\n    Properties:\n      Environment: { EnvironmentVariables: [{ Name: URI, Value: !GetAtt Repo.RepositoryUri }] }\n      Source:\n        BuildSpec: |\n          phases: { build: { commands: [docker build -t $URI two] } }\n',
    'compose.yaml': `services:\n  x: { image: ${ECR}/orders, build: two }\n`,
  };
  for (const [file, text] of Object.entries(cases)) {
    test(`in ${file}, also with CRLF`, async () => {
      for (const variant of [text, text.replaceAll('\n', '\r\n')]) {
        assert.deepEqual(await summarize(ORDERS, { ...TWO, [file]: variant }), [
          'app two/Dockerfile stated',
        ]);
      }
    });
  }
});

test('keeps the context, stage and literal arguments of a build, but no secret', async () => {
  const { images } = await find(ORDERS, {
    'docker/api.Dockerfile': 'FROM node:22 AS run\nFROM run AS test\n',
    'build.sh':
      'docker build -f docker/api.Dockerfile --target run --build-arg PORT=80 --build-arg NPM_TOKEN=abc --build-arg SHA=$SHA -t orders .',
  });
  assert.deepEqual(images, [
    {
      image: 'app',
      stack: 'shop',
      dockerfile: 'docker/api.Dockerfile',
      context: '.',
      target: 'run',
      buildArgs: { PORT: '80' },
      unknownArgs: ['NPM_TOKEN', 'SHA'],
      match: 'stated',
    },
  ]);
});

test('guesses from names, a Compose service or the only Dockerfile, and follows image definitions', async () => {
  const cases: readonly (readonly [Texts, string])[] = [
    [{ ...TWO, 'services/order/Dockerfile': NODE }, 'services/order/Dockerfile'],
    [{ ...TWO, 'Dockerfile.orders': NODE }, 'Dockerfile.orders'],
    [
      { ...TWO, 'compose.yml': 'services: { orders: { build: { context: one } } }' },
      'one/Dockerfile',
    ],
    [
      {
        ...TWO,
        'buildspec.yml': `phases:\n  build:\n    commands:\n      - docker build -t $URI two\n      - printf '[{"name":"app","imageUri":"%s"}]' $URI > imagedefinitions.json\n`,
      },
      'two/Dockerfile',
    ],
    [{ Dockerfile: NODE, 'Dockerfile.dev': NODE }, 'Dockerfile'],
  ];
  for (const [texts, expected] of cases) {
    const match = 'buildspec.yml' in texts ? 'stated' : 'guessed';
    assert.deepEqual(await summarize(ORDERS, texts), [`app ${expected} ${match}`]);
  }
});

test('uses neither of two Dockerfiles that fit, and names the flag that decides', async () => {
  const texts = { 'orders/Dockerfile': NODE, 'orders/Dockerfile.prod': NODE };
  const { images, choices } = await find(ORDERS, texts);
  assert.deepEqual(images, []);
  assert.deepEqual(choices[0]?.alternatives, Object.keys(texts));
  assert.match(choices[0]?.reason ?? '', /--dockerfile app=<path>/);
});

test('does not follow a name if the project builds another Dockerfile for its only image', async () => {
  const texts = { ...TWO, 'orders/Dockerfile': NODE, 'push.sh': 'docker build -t $URI two' };
  const { choices } = await find(ORDERS, texts);
  assert.deepEqual(choices[0]?.alternatives, ['orders/Dockerfile', 'two/Dockerfile']);
});

test('does not guess a Dockerfile with another purpose that is built under another name', async () => {
  const report = { 'report/Dockerfile': NODE, 'run.sh': 'docker build -t nightly report' };
  assert.deepEqual(await summarize(ORDERS, report), []);
  const ownRegistry = toTask({ app: `!Sub '\${AWS::AccountId}.dkr.ecr.\${AWS::Region}/orders:1'` });
  assert.deepEqual(await summarize(ownRegistry, report), []);
  assert.deepEqual(await summarize(ORDERS, { ...report, 'proxy/Dockerfile': NODE }), []);
  for (const path of ['Dockerfile', 'orders/Dockerfile'])
    assert.deepEqual(await summarize(ORDERS, { ...report, [path]: NODE }), [`app ${path} guessed`]);
  const local = { Dockerfile: NODE, 'run.sh': 'docker build -t local .' };
  assert.deepEqual(await summarize(ORDERS, local), ['app Dockerfile guessed']);
});

test('a Dockerfile given for the container or its image replaces the guess', async () => {
  for (const key of ['app', 'orders']) {
    const { images, choices } = await find(ORDERS, { Dockerfile: NODE }, { [key]: 'own/File' });
    assert.deepEqual([images, choices.map(({ chosen }) => chosen)], [[], ['own/File']]);
  }
});

test('never matches a public image, a sidecar, a placeholder or a CDK asset', async () => {
  const images = [
    'nginx',
    'public.ecr.aws/nginx/nginx:1',
    'vendor/app:3',
    `${ECR}/datadog-agent:7`,
    `${ECR}/docker-hub/vendor/app:3`,
    `${ECR}/app:bootstrap`,
    `${ECR}/redis:7`,
    `${ECR}/assets:${'a'.repeat(64)}`,
    '!If [HasImage, !Ref Uri, httpd]',
  ];
  const head = `Parameters: { Uri: { Type: String, Default: '' } }\nConditions: { HasImage: !Not [!Equals [!Ref Uri, '']] }`;
  for (const image of images)
    assert.deepEqual(
      await summarize(toTask({ app: image }, head), { Dockerfile: NODE }),
      [],
      image,
    );
});

test('ignores Dockerfiles for development, tests, CI and Lambda', async () => {
  const texts = {
    '.devcontainer/Dockerfile': NODE,
    'ci/Dockerfile': NODE,
    'orders/Dockerfile.dev': NODE,
    'test/orders/Dockerfile': NODE,
    'orders/Dockerfile': 'FROM public.ecr.aws/lambda/nodejs:22\n',
    Dockerfile: 'FROM node:22 AS development\n',
  };
  assert.deepEqual(await find(ORDERS, texts), { images: [], choices: [] });
});

test('does not give the only Dockerfile to one of two private images', async () => {
  const template = toTask({ a: `${ECR}/orders`, b: `${ECR}/billing` });
  assert.deepEqual(await summarize(template, { Dockerfile: NODE }), []);
});

test('selects containers of one name by their image, through a nested template', async () => {
  const nest = (name: string) =>
    `  ${name}: { Type: AWS::CloudFormation::Stack, Properties: { TemplateURL: !Sub 'https://\${Bucket}.s3.amazonaws.com/v1/task.yml', Parameters: { ImageUri: ${ECR}/${name} } } }\n`;
  const texts = { ...TWO, 'infra/task.yml': toTask({ app: '!Ref ImageUri' }, PARAMETER) };
  assert.deepEqual(await summarize(`Resources:\n${nest('one')}${nest('two')}`, texts), [
    'one one/Dockerfile guessed',
    'two two/Dockerfile guessed',
  ]);
});

test('finds the images of App Runner and Express services', async () => {
  const template = `Resources:
  Runner: { Type: AWS::AppRunner::Service, Properties: { SourceConfiguration: { ImageRepository: { ImageIdentifier: ${ECR}/one } } } }
  Express: { Type: AWS::ECS::ExpressGatewayService, Properties: { PrimaryContainer: { Image: ${ECR}/two } } }`;
  assert.deepEqual(await summarize(template, TWO), [
    'one one/Dockerfile guessed',
    'Main two/Dockerfile guessed',
  ]);
});

test('reads any text in a build file without an exception or a path outside the project', async () => {
  const pieces = [
    ...['docker build ', '-t orders ', '-f ', '--target ', 'one ', '../', '. ', 'cd ', '$(', '${{'],
    ...['"', "'", '\n', '\n\t', ': ', '- ', '&a ', '*a ', '<<: ', '{', '}', '[', ']', '!x '],
    ...['services:\n a:\n  build: ', 'phases: ', 'jobs: ', 'AWS::CodeBuild::Project'],
  ];
  const names = ['compose.yml', 'buildspec.yml', 'Makefile', 'a.sh', '.github/workflows/a.yml'];
  const property = fc.property(
    fc.array(fc.constantFrom(...pieces), { maxLength: 14 }),
    async (parts) => {
      const texts = Object.fromEntries(names.map((name) => [name, parts.join('')]));
      for (const { dockerfile, context = '.' } of (await find(ORDERS, { ...TWO, ...texts })).images)
        assert.ok(dockerfile in TWO && !context.startsWith('..'));
    },
  );
  await fc.assert(property, { seed: 1, numRuns: 300 });
});

describe('a Dockerfile that the project builds for a container is stated', () => {
  const GATEWAY = toTask({ gateway: '!Ref ImageUri' }, PARAMETER);
  const BUILT = { 'app/Dockerfile': NODE, 'deploy.sh': 'docker build -t "$IMAGE" app\n' };

  test('if it is the only built image for the only unknown one', async () => {
    assert.deepEqual(await summarize(GATEWAY, BUILT), ['gateway app/Dockerfile stated']);
  });

  test('but not without a build, or for a repository that no build names', async () => {
    assert.deepEqual(await summarize(GATEWAY, { 'app/Dockerfile': NODE }), [
      'gateway app/Dockerfile guessed',
    ]);
    assert.deepEqual(await summarize(ORDERS, BUILT), ['app app/Dockerfile guessed']);
  });

  test('if a command passes its tag as the parameter of the image', async () => {
    const template = toTask(
      { one: '!Ref A', two: '!Ref B' },
      'Parameters: { A: { Type: String }, B: { Type: String } }',
    );
    const script = `docker build -t $R/x:$T one\ndocker build -t $R/y:$T two
aws cloudformation deploy --template-file shop.yml --stack-name shop --parameter-overrides A=$R/y:$T B=$R/x:$T\n`;
    assert.deepEqual(await summarize(template, { ...TWO, 'deploy.sh': script }), [
      'one two/Dockerfile stated',
      'two one/Dockerfile stated',
    ]);
  });
});

describe('a guess needs a link to the image', () => {
  test('an image of a pull through cache has no Dockerfile', async () => {
    const cached = toTask({ app: `${ECR}/docker-hub/library/httpd:2` });
    assert.deepEqual(await summarize(cached, { Dockerfile: NODE }), []);
  });

  test('the only Dockerfile is not used if its path names something else', async () => {
    assert.deepEqual(await summarize(ORDERS, { 'patterns/thumbnails/Dockerfile': NODE }), []);
    assert.deepEqual(await summarize(ORDERS, { Dockerfile: NODE }), ['app Dockerfile guessed']);
  });
});
