/** A distribution with pages in a bucket, and a service under /api that presigns URLs for another. */

import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { MOTO_IMAGE } from '../../src/runtime/backing/aws/moto.ts';
import { writeFiles } from '../integration/check/sample-project.ts';
import { createDockerCli } from './docker-cli.ts';
import { buildPublicStack } from './public-stack.ts';
import { ensureStandIn } from './stand-ins.ts';

await ensureStandIn('moto', MOTO_IMAGE);

const SERVER = `import boto3, json, os, signal, sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
signal.signal(signal.SIGTERM, lambda *_: sys.exit())
s3, calls = boto3.client('s3'), []
class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        self.rfile.read(int(self.headers.get('content-length', 0)))
        _, _, action, key = (self.path + '///').split('/', 3)
        key, status, answer = key.rstrip('/'), 200, calls
        if action == 'status':
            status = int(key)
            calls.append(status)
        elif action in ['put_object', 'get_object']:
            answer = s3.generate_presigned_url(action, {'Bucket': os.environ['UPLOADS'], 'Key': key})
        elif action == 'token':
            answer = self.headers.get('authorization')
        elif action == 'own-key':
            boto3.client('sqs', aws_access_key_id='test', aws_secret_access_key='test').list_queues()
        elif action == 'write':
            s3.put_object(Bucket=os.environ['SITE'], Key=key, Body=b'of the application')
        self.send_response(status)
        self.send_header('content-type', 'application/json')
        self.end_headers()
        self.wfile.write(json.dumps(answer).encode())
    do_POST = do_GET
ThreadingHTTPServer(('', 8080), Handler).serve_forever()
`;

export interface Options {
  readonly errors?: readonly object[];
  readonly resources?: string;
  /** Follows the ARN of the bucket in the policy of the distribution. */
  readonly readable?: string;
  readonly protocol?: string;
}

export function buildFrontEndStack({
  errors = [{ ErrorCode: 403, ResponseCode: 200, ResponsePagePath: '/index.html' }],
  resources = '',
  readable = '/*',
  protocol = 'https-only',
}: Options = {}) {
  const behavior =
    'ViewerProtocolPolicy: redirect-to-https, CachePolicyId: 4135ea2d-6df8-44a3-9df3-4b5a84be39ad';
  return buildPublicStack('000000000000.dkr.ecr.us-east-1.amazonaws.com/app:1', {
    variables:
      '{ Name: UPLOADS, Value: !Ref Uploads }, { Name: SITE, Value: !Ref Site }, { Name: AWS_DEFAULT_REGION, Value: us-east-1 }',
    resources: `
  Site: { Type: AWS::S3::Bucket, Properties: { BucketName: pages } }
  SitePolicy:
    Type: AWS::S3::BucketPolicy
    Properties: { Bucket: !Ref Site, PolicyDocument: { Statement: [{ Effect: Allow, Principal: { Service: cloudfront.amazonaws.com }, Action: 's3:GetObject', Resource: !Sub '\${Site.Arn}${readable}' }] } }
  Uploads:
    Type: AWS::S3::Bucket
    Properties:
      BucketName: uploads
      PublicAccessBlockConfiguration: { BlockPublicPolicy: false, RestrictPublicBuckets: false }
      CorsConfiguration: { CorsRules: [{ AllowedOrigins: [!Sub 'https://\${Edge.DomainName}'], AllowedMethods: [GET, PUT, POST], AllowedHeaders: ['*'] }, { AllowedOrigins: ['https://other.example.com'], AllowedMethods: [GET], MaxAge: 600 }] }
  UploadsPolicy:
    Type: AWS::S3::BucketPolicy
    Properties: { Bucket: !Ref Uploads, PolicyDocument: { Statement: [{ Effect: Allow, Principal: '*', Action: 's3:GetObject', Resource: !Sub '\${Uploads.Arn}/public/*' }, { Effect: Deny, Principal: '*', Action: 's3:GetObject', Resource: !Sub '\${Uploads.Arn}/public/drafts/*' }] } }
  Secret: { Type: AWS::SecretsManager::Secret, Properties: { Name: token, GenerateSecretString: {} } }
  Role:
    Type: AWS::IAM::Role
    Properties:
      AssumeRolePolicyDocument: { Statement: [{ Effect: Allow, Principal: { Service: ecs-tasks.amazonaws.com }, Action: 'sts:AssumeRole' }] }
      Policies: [{ PolicyName: own, PolicyDocument: { Statement: [{ Effect: Allow, Action: 's3:*', Resource: '*' }] } }]
  Edge:
    Type: AWS::CloudFront::Distribution
    Properties:
      DistributionConfig:
        Enabled: true
        DefaultRootObject: index.html
        CustomErrorResponses: ${JSON.stringify(errors)}
        Origins:
          - { Id: web, DomainName: !GetAtt Balancer.DNSName, CustomOriginConfig: { OriginProtocolPolicy: ${protocol} } }
          - { Id: pages, DomainName: !GetAtt Site.RegionalDomainName, OriginAccessControlId: E1EXAMPLE, S3OriginConfig: { OriginAccessIdentity: '' } }
        DefaultCacheBehavior: { TargetOriginId: pages, ${behavior} }
        CacheBehaviors: [{ PathPattern: '/api/*', TargetOriginId: web, AllowedMethods: [GET, HEAD, OPTIONS, PUT, PATCH, POST, DELETE], ${behavior} }]
${resources}`,
  }).replace('      Family: web', '$&\n      TaskRoleArn: !GetAtt Role.Arn');
}

export function openFrontEndProject(
  t: TestContext,
  files: Record<string, string>,
  options?: Options,
) {
  const cli = createDockerCli(t);
  const write = (more: Record<string, string>) => writeFiles(cli.folder, more);
  write({
    'web.yml': buildFrontEndStack(options),
    'api/Dockerfile':
      'FROM registry.invalid/debian-servers:12\nCOPY server.py /\nEXPOSE 8080\nCMD ["python3", "/server.py"]\n',
    'api/server.py': SERVER,
    ...files,
  });
  const deploy = async (more = '', expected = 0) => {
    const { code, stdout, stderr } = await cli.run(
      `deploy web.yml --runtime docker ${more}`.trim(),
    );
    const text = stderr + stdout;
    if (code !== expected) throw new Error(`Exit code ${code}: ${text}`);
    return { text, url: /^Open +(\S+)/m.exec(stdout)?.[1] ?? '' };
  };
  return { cli, write, deploy, locate: (path: string) => join(cli.folder, path) };
}
