/** A service that verifies the tokens of its stack's user pool with PyJWT and aws-jwt-verify. */

import assert from 'node:assert/strict';
import { cpSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import type { TestContext } from 'node:test';
import { MOTO_IMAGE } from '../../src/runtime/backing/aws/moto.ts';
import { COGNITO_IMAGE } from '../../src/runtime/backing/sign-in/server.ts';
import { writeFiles } from '../integration/check/sample-project.ts';
import { createDockerCli } from './docker-cli.ts';
import { buildPublicStack } from './public-stack.ts';
import { ensureStandIn } from './stand-ins.ts';

await ensureStandIn('moto', MOTO_IMAGE);
await ensureStandIn('ministack', COGNITO_IMAGE);

const VERIFIER = `const { CognitoJwtVerifier } = require('/aws-jwt-verify');
CognitoJwtVerifier.create({ userPoolId: process.env.POOL, clientId: null, tokenUse: null }).verify(process.argv[2]).catch(() => process.exit(1));`;

const SERVER = `import base64, boto3, json, jwt, os, signal, subprocess, sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qsl, urlencode, urlsplit
from urllib.request import Request, urlopen
signal.signal(signal.SIGTERM, lambda *_: sys.exit())
env, callback = os.environ, 'https://notes.example.com/callback'
issuer = 'https://cognito-idp.us-east-1.amazonaws.com/' + env['POOL']
discover = lambda: json.load(urlopen(issuer + '/.well-known/openid-configuration'))
def verify(token):
    key = jwt.PyJWKClient(issuer + '/.well-known/jwks.json').get_signing_key_from_jwt(token)
    return jwt.decode(token, key, ['RS256'], issuer=issuer, options={'verify_aud': False})
def get_tokens(client, secret, **form):
    login = base64.b64encode(f'{client}:{secret}'.encode()).decode()
    return json.load(urlopen(Request(discover()['token_endpoint'], urlencode(form).encode(), {'authorization': 'Basic ' + login})))
def answer(path, query):
    if path == '/machine':
        return get_tokens(env['MACHINE'], env['MACHINE_SECRET'], grant_type='client_credentials')
    if path == '/callback':
        tokens = get_tokens(env['CLIENT'], '', grant_type='authorization_code', code=query['code'], redirect_uri=callback)
        query = {'token': tokens['id_token']}
    if 'token' in query:
        node = subprocess.run(['node', '/verify.js', query['token']]).returncode == 0
        try:
            return {'node': node, 'python': verify(query['token'])}
        except jwt.PyJWTError:
            return {'node': node, 'python': None}
    if path == '/administer':
        users = boto3.client('cognito-idp', 'us-east-1')
        users.list_users(UserPoolId=env['POOL'])
        users.admin_get_user(UserPoolId=env['POOL'], Username='test@example.com')
    return {'issuer': issuer, 'other': issuer[:-9] + 'Elsewhere'}
if env.get('EAGER'):
    jwt.PyJWKClient(issuer + '/.well-known/jwks.json').get_signing_keys()
if env.get('BROKEN'):
    urlopen = sys.exit('Error: could not connect to the database')
class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        url = urlsplit(self.path)
        if url.path == '/start':
            self.send_response(302)
            query = urlencode({'client_id': env['CLIENT'], 'response_type': 'code', 'redirect_uri': callback})
            self.send_header('location', discover()['authorization_endpoint'] + '?' + query)
            return self.end_headers()
        body = json.dumps(answer(url.path, dict(parse_qsl(url.query)))).encode()
        self.send_response(200)
        self.send_header('content-type', 'application/json' if url.path == '/links' else 'text/plain')
        self.end_headers()
        self.wfile.write(body)
ThreadingHTTPServer(('', 8080), Handler).serve_forever()
`;

export function buildSignInStack({ hasRole = false, variables = '', resources = '' } = {}) {
  return buildPublicStack('000000000000.dkr.ecr.us-east-1.amazonaws.com/app:1', {
    variables: `${variables}{ Name: POOL, Value: !Ref Pool }, { Name: CLIENT, Value: !Ref Client }, { Name: MACHINE, Value: !Ref Machine }, { Name: MACHINE_SECRET, Value: !GetAtt Description.UserPoolClient.ClientSecret }`,
    resources: `
  Pool:
    Type: AWS::Cognito::UserPool
    Properties:
      UsernameAttributes: [email]
      Policies: { PasswordPolicy: { MinimumLength: 14 } }
      LambdaConfig: { PreSignUp: 'arn:aws:lambda:us-east-1:000000000000:function:absent' }
  Domain: { Type: AWS::Cognito::UserPoolDomain, Properties: { UserPoolId: !Ref Pool, Domain: notes } }
  Editors: { Type: AWS::Cognito::UserPoolGroup, Properties: { UserPoolId: !Ref Pool, GroupName: editors } }
  Api:
    Type: AWS::Cognito::UserPoolResourceServer
    Properties: { UserPoolId: !Ref Pool, Identifier: api, Name: api, Scopes: [{ ScopeName: read, ScopeDescription: read }] }
  Client:
    Type: AWS::Cognito::UserPoolClient
    Properties:
      UserPoolId: !Ref Pool
      ExplicitAuthFlows: [ALLOW_USER_PASSWORD_AUTH, ALLOW_REFRESH_TOKEN_AUTH]
      AllowedOAuthFlowsUserPoolClient: true
      AllowedOAuthFlows: [code]
      AllowedOAuthScopes: [openid, email]
      CallbackURLs: ['https://notes.example.com/callback']
  Machine:
    Type: AWS::Cognito::UserPoolClient
    DependsOn: Api
    Properties: { UserPoolId: !Ref Pool, GenerateSecret: true, AllowedOAuthFlowsUserPoolClient: true, AllowedOAuthFlows: [client_credentials], AllowedOAuthScopes: [api/read] }
  Description:
    Type: Custom::DescribeCognitoUserPoolClient
    Properties:
      ServiceToken: arn:aws:lambda:us-east-1:000000000000:function:sdk
      Create: !Sub '{"service":"CognitoIdentityServiceProvider","action":"describeUserPoolClient","parameters":{"UserPoolId":"\${Pool}","ClientId":"\${Machine}"}}'
  Role:
    Type: AWS::IAM::Role
    Properties:
      AssumeRolePolicyDocument: { Statement: [{ Effect: Allow, Principal: { Service: ecs-tasks.amazonaws.com }, Action: 'sts:AssumeRole' }] }
      Policies: [{ PolicyName: own, PolicyDocument: { Statement: [{ Effect: Allow, Action: 'cognito-idp:ListUsers', Resource: !GetAtt Pool.Arn }] } }]
${resources}`,
  }).replace('      Family: web', hasRole ? '$&\n      TaskRoleArn: !GetAtt Role.Arn' : '$&');
}

export function openSignInProject(t: TestContext) {
  const cli = createDockerCli(t);
  writeFiles(cli.folder, {
    'api/Dockerfile':
      'FROM registry.invalid/debian-servers:12\nCOPY . /\nEXPOSE 8080\nCMD ["python3", "/server.py"]\n',
    'api/server.py': SERVER,
    'api/verify.js': VERIFIER,
  });
  const library = dirname(createRequire(import.meta.url).resolve('aws-jwt-verify'));
  cpSync(library, join(cli.folder, 'api/aws-jwt-verify'), { recursive: true });
  const deploy = async (template: string, options = '', expected = 0) => {
    cli.write('web.yml', template);
    const { code, result, stderr } = await cli.json(
      `deploy web.yml --runtime docker ${options}`.trim(),
    );
    assert.equal(code, expected, stderr + JSON.stringify([result.diagnosis, result.test]));
    const { urls, signIn: [pool] = [] } = result.stacks[0] ?? {};
    const call = async (action: string, input: object, headers = {}) => {
      const response = await fetch(pool?.url ?? '', {
        method: 'POST',
        headers: { 'x-amz-target': `AWSCognitoIdentityProviderService.${action}`, ...headers },
        body: JSON.stringify(input),
      });
      return JSON.parse(await response.text());
    };
    const ClientId = pool?.clients.find(({ logicalId }) => logicalId === 'Client')?.clientId;
    const signIn = async (USERNAME = pool?.username, PASSWORD = pool?.password) => {
      const input = {
        ClientId,
        AuthFlow: 'USER_PASSWORD_AUTH',
        AuthParameters: { USERNAME, PASSWORD },
      };
      const answer = await call('InitiateAuth', input);
      return answer.AuthenticationResult?.AccessToken ?? answer.__type;
    };
    const url = urls?.[0]?.url;
    const get = async (path: string) => JSON.parse(await (await fetch(url + path)).text());
    return { result, stderr, pool, url, ClientId, call, signIn, get };
  };
  return { cli, deploy };
}
