// Source: CloudFront developer guide, "Request and response behavior for custom origins" and the managed policies.

import {
  findOrigin,
  findOriginProblem,
  listBehaviors,
  listOriginPorts,
} from '../../../aws/cloudfront/index.ts';
import {
  containsUnresolved,
  findResource,
  listKnownStrings,
  listResourcesOfType,
  toKnownNumber,
  toKnownString,
} from '../../../aws/resources/index.ts';
import type { JsonObject } from '../../../base/common/index.ts';
import {
  filterObjects,
  getMember,
  isObject,
  toArray,
  toObject,
} from '../../../base/common/index.ts';
import { toWildcardRegex } from '../load-balancers/haproxy-text.ts';
import { type BucketOrigin, readBucketOrigin } from './bucket-origins.ts';
import {
  ANY_PATH,
  type EdgeContext,
  type ErrorPage,
  type Forward,
  parseOrigin,
  type Route,
  refuseAbsent,
  type Site,
} from './site.ts';

/** What a policy passes to the origin. A list of cookies or parameters counts as all of them. */
type Forwarded = 'host' | 'cookies' | 'query' | 'protocol' | 'authorization';

const VIEWER: readonly Forwarded[] = ['host', 'cookies', 'query', 'authorization'];
const MANAGED_POLICIES = new Map<unknown, readonly Forwarded[]>([
  ['216adef6-5c7f-47e4-b989-5492eafa07d3', VIEWER], // AllViewer
  ['33f36d7e-f396-46d9-90e0-52428a34d9dc', [...VIEWER, 'protocol']], // AllViewerAndCloudFrontHeaders
  ['b689b0a8-53d0-40ab-baf2-68738e2966ac', ['cookies', 'query', 'protocol', 'authorization']], // AllViewerExceptHostHeader
  ['59781a5b-3903-41f3-afcb-af62929ccde1', []], // CORS-CustomOrigin
  ['88a5eaf4-2fd4-4709-b370-b4c650ea3fcf', []], // CORS-S3Origin
  ['acba4595-bd28-49b8-b9fe-13317c0390fa', []], // UserAgentRefererHeaders
  ['4135ea2d-6df8-44a3-9df3-4b5a84be39ad', []], // CachingDisabled
  ['658327ea-f89d-4fab-a63d-7e88639e58f6', []], // CachingOptimized
  ['b2884449-e4de-46a7-ac36-70bc7f1ddd6d', []], // CachingOptimizedForUncompressedObjects
]);
const READ_METHODS = ['GET', 'HEAD', 'OPTIONS'];

/** The settings of a distribution or a behavior that have no effect here. */
const OMITTED = {
  FunctionAssociations: 'functions',
  LambdaFunctionAssociations: 'functions',
  TrustedKeyGroups: 'signed URLs',
  TrustedSigners: 'signed URLs',
  ResponseHeadersPolicyId: 'response headers policies',
  OriginGroups: 'origin failover',
  Restrictions: 'geographic restrictions',
  WebACLId: 'its web ACL',
};

/** Returns a site for each alias of a distribution, and then for its own domain. */
export function listDistributionSites(context: EdgeContext): readonly Site[] {
  return listResourcesOfType(context.store, 'AWS::CloudFront::Distribution').flatMap(
    ([id, model]) => {
      const config = toObject(model['DistributionConfig']);
      if (String(config['Enabled']) === 'false') return [];
      const behaviors = listBehaviors(config);
      const omitted = new Set(['caching', 'filters of single headers, cookies and parameters']);
      for (const [name, text] of Object.entries(OMITTED))
        if ([config, ...behaviors].some((one) => [one[name] || []].flat().length > 0))
          omitted.add(text);
      const origins = behaviors.map((one) =>
        readBucketOrigin(context, findOrigin(config, one['TargetOriginId']), omitted),
      );
      const routes = behaviors.flatMap((one, index) =>
        listRoutes(context, config, one, origins[index], omitted),
      );
      const errorPages = listErrorPages(config, origins.at(-1));
      const buckets = [...new Set(origins.flatMap((one) => one?.bucket ?? []))];
      // A distribution that only delivers uploads has no pages.
      const hasPages =
        config['DefaultRootObject'] ||
        errorPages[0] ||
        origins.at(-1)?.index ||
        origins.includes(undefined);
      const frontEnd = hasPages ? origins.at(-1)?.bucket : undefined;
      const dropping = routes.flatMap(({ action }) =>
        'upstream' in action && action.dropsAuthorization ? action : [],
      );
      const forwardsHost =
        dropping.length > 0 && dropping.every(({ headers = [] }) => headers[0]?.[0] !== 'host');
      const hosts = listKnownStrings([...toArray(config['Aliases']), model['DomainName'] ?? null]);
      return hosts
        .flatMap((host) => parseOrigin('https', host) ?? [])
        .map(
          (origin): Site => ({
            origin,
            resources: [id],
            routes,
            isEdge: true,
            omitted: [...omitted],
            ...(errorPages.length > 0 && { errorPages }),
            ...(buckets.length > 0 && { buckets }),
            ...(frontEnd && { frontEnd }),
            ...(dropping.length > 0 && { dropsAuthorization: true }),
            ...(forwardsHost && { forwardsHost }),
          }),
        );
    },
  );
}

/** As on AWS, the pages of a distribution apply to the errors of every origin. */
function listErrorPages(
  config: JsonObject,
  fallback: BucketOrigin | undefined,
): readonly ErrorPage[] {
  const own = filterObjects(config['CustomErrorResponses']).flatMap(
    ({ ErrorCode, ResponseCode, ResponsePagePath }) => {
      const [status = 0, newStatus = 0] = [ErrorCode, ResponseCode].map(toKnownNumber);
      const path = toKnownString(ResponsePagePath);
      const isValid = [status, newStatus].every((one) => /^[2-5]\d\d$/.test(String(one)));
      return isValid && path?.startsWith('/') ? { status, path, newStatus } : [];
    },
  );
  const path = `/${fallback?.error}`;
  const website = fallback?.error
    ? [403, 404].map((status) => ({ status, path, newStatus: status, isForWebsite: true as const }))
    : [];
  return [...own, ...website];
}

function listRoutes(
  context: EdgeContext,
  config: JsonObject,
  behavior: JsonObject,
  files: BucketOrigin | undefined,
  omitted: Set<string>,
): readonly Route[] {
  const pattern = toKnownString(behavior['PathPattern']);
  const regex = `/${pattern ? toWildcardRegex(pattern.replace(/^\//, '')) : ANY_PATH}`;
  const path = `(${regex})`;
  const origin = findOrigin(config, behavior['TargetOriginId']);
  const problem = findOriginProblem(context.topology, origin, behavior);
  if (problem) {
    const text = `As on AWS, the distribution cannot reach its load balancer: ${problem.reason}.`;
    const intended = context.findUpstream(problem.loadBalancer);
    return [{ path, action: { status: problem.status, text, ...(intended && { intended }) } }];
  }
  const action = files?.action ?? toForward(context, origin, behavior, omitted);
  if (action === undefined) {
    const what = `the origin of ${pattern ?? 'the default behavior'}`;
    omitted.add(what);
    return [{ path, action: refuseAbsent(what) }];
  }
  const allowed = listKnownStrings(behavior['AllowedMethods'] ?? ['GET', 'HEAD']);
  const methods = allowed.filter((one) => !files || READ_METHODS.includes(one));
  const prefix = `${files ? `/${files.bucket}` : ''}${toKnownString(origin['OriginPath']) ?? ''}`;
  const root = pattern === undefined && toKnownString(config['DefaultRootObject']);
  return [
    ...(root
      ? [{ path: '/', methods, action: { ...action, newPath: [`${prefix}/${root}`] } }]
      : []),
    ...(files?.index
      ? [
          {
            path: `(?=${regex}$)(.*/)`,
            methods,
            action: { ...action, newPath: [prefix, 1, files.index] },
          },
        ]
      : []),
    { path, methods, action: { ...action, newPath: [prefix, 1] } },
    ...(methods.length < allowed.length
      ? [
          {
            path,
            methods: allowed,
            action: refuseAbsent('writes to a bucket through a distribution'),
          },
        ]
      : []),
    {
      path,
      action: {
        status: 403,
        text: 'The AllowedMethods of the distribution do not include this method.',
      },
    },
  ];
}

/** Returns undefined for an origin that does not run here. */
function toForward(
  context: EdgeContext,
  origin: JsonObject,
  behavior: JsonObject,
  omitted: Set<string>,
): Forward | undefined {
  const host = toKnownString(origin['DomainName'])?.toLowerCase() ?? '';
  const vpcOrigin = findResource(
    context.store,
    'AWS::CloudFront::VpcOrigin',
    String(getMember(origin['VpcOriginConfig'], 'VpcOriginId')),
  );
  const settings = toObject(vpcOrigin?.['VpcOriginEndpointConfig'] ?? origin['CustomOriginConfig']);
  // What `findOriginProblem` lets pass is assumed to work, with either protocol that the policy allows.
  const [upstream] = listOriginPorts(settings, {}).flatMap(
    ({ port }) => context.findUpstream(String(settings['Arn'] ?? host), port) ?? [],
  );
  if (upstream === undefined) return undefined;
  const forwarded = listForwarded(context, behavior, omitted);
  const custom = filterObjects(origin['OriginCustomHeaders']).flatMap(
    ({ HeaderName, HeaderValue }) => {
      const value = context.reveal(HeaderValue);
      if (value === undefined) omitted.add('headers with unknown values');
      return value === undefined ? [] : [[String(HeaderName), value] as const];
    },
  );
  return {
    upstream,
    headers: [
      ...(forwarded.includes('host') ? [] : [['host', host] as const]),
      ...(forwarded.includes('protocol') ? [['cloudfront-forwarded-proto', 'https'] as const] : []),
      ...custom,
    ],
    dropsQuery: !forwarded.includes('query'),
    dropsCookies: !forwarded.includes('cookies'),
    // A function can read the header, and pass it on under another name.
    dropsAuthorization:
      !forwarded.includes('authorization') &&
      !containsUnresolved(behavior['ForwardedValues']) &&
      ['FunctionAssociations', 'LambdaFunctionAssociations'].every(
        (name) => [behavior[name] || []].flat().length === 0,
      ),
  };
}

/** The origin gets what either policy passes. */
function listForwarded(
  { store, invented = [] }: EdgeContext,
  behavior: JsonObject,
  omitted: Set<string>,
): readonly Forwarded[] {
  const { Headers = [], Cookies, QueryString } = toObject(behavior['ForwardedValues']);
  const legacy = readPolicy(
    {
      HeadersConfig: { Headers },
      CookiesConfig: { CookieBehavior: getMember(Cookies, 'Forward') ?? 'none' },
      QueryStringsConfig: { QueryStringBehavior: String(QueryString) === 'true' ? 'all' : 'none' },
    },
    invented,
  );
  const policies = ['CachePolicy', 'OriginRequestPolicy'].flatMap((type) => {
    const id = behavior[`${type}Id`];
    if (!id) return [];
    const own = findResource(store, `AWS::CloudFront::${type}`, String(id))?.[`${type}Config`];
    if (isObject(own))
      return readPolicy(toObject(own['ParametersInCacheKeyAndForwardedToOrigin'] ?? own), invented);
    if (!MANAGED_POLICIES.has(id)) omitted.add('policies outside the stacks');
    return MANAGED_POLICIES.get(id) ?? VIEWER;
  });
  return [...legacy, ...policies];
}

function readPolicy(
  { HeadersConfig, CookiesConfig, QueryStringsConfig }: JsonObject,
  invented: readonly string[],
): readonly Forwarded[] {
  const mode = String(getMember(HeadersConfig, 'HeaderBehavior'));
  const names = listKnownStrings(getMember(HeadersConfig, 'Headers')).map((name) =>
    name.toLowerCase(),
  );
  const passes = (name: string): boolean =>
    names.includes('*') || names.includes(name) !== (mode === 'allExcept');
  const parts = [
    (passes('host') || mode.startsWith('allViewer')) && 'host',
    passes('cloudfront-forwarded-proto') && 'protocol',
    (passes('authorization') ||
      mode.startsWith('allViewer') ||
      containsUnresolved(HeadersConfig) ||
      names.some((name) => invented.includes(name))) &&
      'authorization',
    getMember(CookiesConfig, 'CookieBehavior') !== 'none' && 'cookies',
    getMember(QueryStringsConfig, 'QueryStringBehavior') !== 'none' && 'query',
  ] as const;
  return parts.filter((part) => part !== false);
}
