import { type Item, REPOSITORY, toStackId } from './account-state.ts';
import { type Setup, testScenarios } from './scenarios.ts';

const NOT_PULLED = { result: 'fails', says: /IMAGE-NOT-PULLED: .*shop:v9/ } as const;
const INDEX = 'application/vnd.oci.image.index.v1+json';
const URI = { 'Fn::GetAtt': ['Images', 'RepositoryUri'] };

const toTag = (isFaulty: boolean) => (isFaulty ? 'v9' : 'v2');
const createRepository = (Properties: Item = { RepositoryName: 'shop' }) => ({
  Type: 'AWS::ECR::Repository',
  Properties,
});

/** Deploys stack `web` with version 1 of an image, and then changes the tag. */
function updateTag({ account, template, container }: Setup, uri: unknown, tag: string): void {
  container.Image = { 'Fn::Join': [':', [uri, 'v1']] };
  account.stacks['web'] = { template: structuredClone(template), ids: { Images: 'shop' } };
  account.services.push({ serviceName: 'Service' });
  container.Image = { 'Fn::Join': [':', [uri, tag]] };
}

function publish({ account }: Setup, ...architectures: string[]): void {
  Object.assign(account.repositories[0]?.images[0], { imageManifestMediaType: INDEX });
  const manifests = [
    ...architectures.map((architecture) => ({ platform: { os: 'linux', architecture } })),
    { platform: { os: 'unknown', architecture: 'unknown' } },
  ];
  account.handlers['ecr:BatchGetImage'] = () => ({
    images: [{ imageManifest: JSON.stringify({ schemaVersion: 2, manifests }) }],
  });
}

function addWorkflow({ files }: Setup, step: string): void {
  files['.github/workflows/release.yml'] = `on: push
jobs:
  release:
    runs-on: ubuntu-latest
    steps:
      - ${step}
      - run: aws cloudformation deploy --stack-name web --template-file web.json
`;
}

const push = (sound: string, faulty: string) => ({
  arrange(setup: Setup, isFaulty: boolean) {
    setup.container.Image = `${REPOSITORY}:v9`;
    addWorkflow(setup, isFaulty ? faulty : sound);
  },
  fault: NOT_PULLED,
});

function buildAndPush(...expressions: string[]): string {
  const tags = expressions.map((tag) => `\${{ vars.URI }}:\${{ ${tag} }}`);
  return `{ uses: docker/build-push-action@v6, with: { push: true, tags: "${tags.join()}" } }`;
}

testScenarios({
  'a tag in a new stack': {
    arrange(setup, isFaulty) {
      setup.container.Image = `${REPOSITORY}:${toTag(isFaulty)}`;
    },
    fault: NOT_PULLED,
  },
  'a tag in an update': {
    arrange: (setup, isFaulty) => updateTag(setup, REPOSITORY, toTag(isFaulty)),
    fault: NOT_PULLED,
  },
  "a tag in the stack's own repository": {
    arrange(setup, isFaulty) {
      setup.template.Resources.Images = createRepository();
      updateTag(setup, URI, toTag(isFaulty));
    },
    fault: NOT_PULLED,
  },
  'a tag in a repository with a generated name': {
    arrange(setup, isFaulty) {
      setup.template.Resources.Images = createRepository({});
      updateTag(setup, URI, toTag(isFaulty));
    },
    fault: NOT_PULLED,
  },
  'a tag in the repository of another stack of the project': {
    arrange(setup, isFaulty) {
      const template = {
        Resources: { Images: createRepository() },
        Outputs: { Uri: { Value: URI, Export: { Name: 'images' } } },
      };
      setup.files['images.json'] = JSON.stringify(template);
      setup.files['overcast-cfn.yml'] =
        'stacks:\n  images: { template: images.json }\n  web: { template: web.json }\n';
      setup.account.stacks['images'] = { template, ids: { Images: 'shop' } };
      const ExportingStackId = toStackId('images');
      setup.account.exports.push({ Name: 'images', Value: REPOSITORY, ExportingStackId });
      updateTag(setup, { 'Fn::ImportValue': 'images' }, toTag(isFaulty));
    },
    fault: NOT_PULLED,
  },
  'a tag in the repository that a parent passes to its nested stack': {
    arrange({ account, files, template, container }, isFaulty) {
      template.Parameters = { Uri: { Type: 'String' } };
      container.Image = { 'Fn::Sub': `\${Uri}:${toTag(isFaulty)}` };
      const Images = createRepository();
      const Properties = { TemplateURL: 'web.json', Parameters: { Uri: URI } };
      const Web = { Type: 'AWS::CloudFormation::Stack', Properties };
      account.stacks['root'] = { template: { Resources: { Images } }, ids: { Images: 'shop' } };
      files['root.json'] = JSON.stringify({ Resources: { Images, Web } });
      files['overcast-cfn.yml'] = 'stacks:\n  root: { template: root.json }\n';
    },
    fault: NOT_PULLED,
  },
  "a tag that a custom resource can copy to the stack's repository": {
    arrange(setup) {
      const ServiceToken = 'arn:aws:lambda:eu-west-1:111122223333:function:copy';
      const { Resources } = setup.template;
      Resources.Images = createRepository();
      Resources.Copy = { Type: 'Custom::Copy', Properties: { ServiceToken, Target: URI } };
      Resources.Service.DependsOn = 'Copy';
      updateTag(setup, URI, 'v9');
    },
  },
  'a tag that the pipeline pushes': push(
    'run: docker push $REGISTRY/shop:v9',
    'run: docker push $REGISTRY/shop:latest',
  ),
  'a computed tag that the pipeline pushes': push(
    'run: docker push "$REGISTRY/shop:$(cat VERSION)"',
    'run: docker push "$REGISTRY/shop-admin:$(cat VERSION)"',
  ),
  'a pipeline that pushes all tags': push(
    'run: docker push --all-tags $REGISTRY/shop',
    'run: docker push $REGISTRY/shop',
  ),
  'a pipeline that tags with the commit': push(
    'run: docker buildx build --push -t $URI:$GITHUB_SHA -t $URI:v9 .',
    'run: docker buildx build --push -t $URI:$GITHUB_SHA .',
  ),
  'an action that pushes': push(
    buildAndPush('github.sha', 'inputs.version'),
    buildAndPush('github.sha'),
  ),
  'an image that --image replaces': {
    arrange(setup, isFaulty) {
      setup.container.Image = `${REPOSITORY}:v9`;
      if (!isFaulty) setup.request.images = { web: 'shop:local' };
    },
    fault: NOT_PULLED,
  },
  'an image for Arm in a task for x86': {
    arrange: (setup, isFaulty) => publish(setup, 'arm64', ...(isFaulty ? [] : ['amd64'])),
    fault: { result: 'fails', says: /WRONG-PLATFORM/ },
  },
  'an image for Arm in a task for Arm': {
    arrange(setup) {
      publish(setup, 'arm64');
      setup.template.Resources.Task.Properties.RuntimePlatform = { CpuArchitecture: 'ARM64' };
    },
  },
  'an image for Arm whose tag the pipeline pushes again': {
    arrange(setup) {
      publish(setup, 'arm64');
      addWorkflow(setup, `run: docker push ${REPOSITORY}:v1`);
    },
  },
  'an index that cannot be read': {
    arrange(setup, isFaulty) {
      publish(setup, 'amd64');
      if (isFaulty) delete setup.account.handlers['ecr:BatchGetImage'];
    },
    fault: { result: 'not checked', says: /ecr:BatchGetImage/ },
  },
});
