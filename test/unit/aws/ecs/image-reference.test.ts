import assert from 'node:assert/strict';
import { test } from 'node:test';
import { getImageReferenceHint } from '../../../../src/aws/ecs/task-start/image-reference.ts';
import { isImageReference } from '../../../../src/base/common/index.ts';

const DIGEST = `sha256:${'0a'.repeat(32)}`;

const images: readonly (readonly [image: string, isValid: boolean])[] = [
  ['nginx', true],
  ['shop/web:1', true],
  ['shop/web_2/a--b:Release_1.2-rc', true],
  ['registry.example.com:5000/shop/web:1', true],
  ['localhost/web', true],
  ['000000000000.dkr.ecr.us-east-1.amazonaws.com/shop/web:1', true],
  [`shop/web@${DIGEST}`, true],
  [`public.ecr.aws/shop/web:1@${DIGEST}`, true],
  ['Assets-RepositoryName@sha256:assets-1a2b', true],
  ['Dockerfile', false],
  ['shop/Web:1', false],
  ['registry.example.com/Shop:1', false],
  ['shop/web:', false],
  ['000000000000.dkr.ecr.us-east-1.amazonaws.com/shop/web:', false],
  ['ACCOUNT_ID.dkr.ecr.us-east-1.amazonaws.com/web:1', false],
  ['https://registry.example.com/web:1', false],
  ['shop/web:one two', false],
  ['<image>', false],
  ['$'.concat('{Image}'), false],
  ['', false],
];

for (const [image, isValid] of images) {
  test(`6.140: "${image}" is ${isValid ? 'a valid' : 'not a valid'} image reference`, () => {
    assert.equal(isImageReference(image), isValid);
  });
}

for (const [image, hint] of [
  [
    'arn:aws:ecr:eu-west-1:111122223333:repository/shop/web',
    'Use the repository URI instead of its ARN: 111122223333.dkr.ecr.eu-west-1.amazonaws.com/shop/web.',
  ],
  [
    'arn:aws-cn:ecr:cn-north-1:111122223333:repository/web',
    'Use the repository URI instead of its ARN: 111122223333.dkr.ecr.cn-north-1.amazonaws.com.cn/web.',
  ],
  [
    'https://hub.docker.com/r/library/nginx',
    'Specify the image as you would for docker pull, without https://.',
  ],
  [
    '{AWS::AccountId}/web',
    'To substitute a variable, use !Sub and put a dollar sign before the braces.',
  ],
  [
    'Web:',
    'Use the format registry/repository:tag, with a lowercase repository and a non-empty tag.',
  ],
] as const) {
  test(`suggests how to correct the image reference "${image}"`, () =>
    assert.equal(getImageReferenceHint(image), hint));
}
