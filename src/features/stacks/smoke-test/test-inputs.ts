// What a smoke test gets to know about the stacks.

import { assertDefined, toEnvironmentKey } from '../../../base/common/index.ts';
import { findUserCredentials, replaceCredentials } from '../../../base/host/index.ts';
import { listStackTree } from '../../../cloudformation/engine/index.ts';
import type { DeployedStack } from '../../../deploy/execution/deploy-stacks.ts';
import { getLocalListeners } from '../../../deploy/outcomes/local-listeners.ts';
import { listSignIns } from '../../../deploy/outcomes/local-sign-in.ts';
import type { SmokeTestContext } from '../../../deploy/requests/operations.ts';
import { hideCredentials } from '../../../deploy/targets/cdk/credentials.ts';
import { NO_EMULATOR } from '../../../runtime/backing/index.ts';
import { findInboxUrl } from '../../../runtime/world/index.ts';
import { findEmulatorUrl, localizeOutputs } from './local-outputs.ts';
import { findTaskUrl, toWebUrl } from './test-url.ts';
import { findUrlTargets, type UrlTargets } from './url-targets.ts';

/** If several stacks have the same key, the last one has the short name. */
export function collectTestInputs(
  deployed: readonly DeployedStack[],
  databases: Readonly<Record<string, string>> = {},
): Omit<SmokeTestContext, 'signal'> & { readonly withheld: readonly string[] } {
  const [mailUrl] = deployed.flatMap(
    ({ world, stack }) => findInboxUrl(world.docker[toEnvironmentKey(stack.place)]) ?? [],
  );
  const named = new Map<string, string | undefined>();
  const stacks = deployed.map(({ world, stack }) => {
    const outputs = localizeOutputs(world, stack);
    for (const key of Object.keys(stack.outputs))
      named.set(key, Object.hasOwn(outputs, key) ? outputs[key] : undefined);
    const urls = listStackTree(world.engine, stack)
      .map((member) => getLocalListeners(world, member))
      .flatMap((one) =>
        (one.urls?.filter(({ servesOnlyFiles }) => !servesOnlyFiles) ?? one.listeners ?? []).map(
          ({ url }) => url,
        ),
      );
    return { stackName: stack.stackName, outputs, urls: [...new Set(urls)] };
  });
  const outputs = [...named].flatMap(([key, value]) =>
    value === undefined ? [] : [[key, value] as const],
  );
  const { world, stack } = assertDefined(deployed.at(-1), 'a test has a stack');
  const candidates = listTestUrls(deployed);
  const [url] = [
    ...candidates.map((one) => one.url),
    ...stacks.toReversed().flatMap(({ urls }) => urls),
    ...deployed.toReversed().flatMap((one) => findTaskUrl(one.world, one.stack) ?? []),
  ];
  return {
    stacks,
    outputs: Object.fromEntries(outputs),
    withheld: [...named.keys()].filter((key) => named.get(key) === undefined),
    env: {
      ...Object.fromEntries(outputs.map(([key, value]) => [`OUTPUT_${key}`, value])),
      ...(url && { OVERCAST_CFN_URL: toWebUrl(world, url) }),
      ...Object.fromEntries(
        candidates.toReversed().map((one) => [one.variable, toWebUrl(world, one.url)]),
      ),
      ...databases,
      ...(mailUrl && { OVERCAST_CFN_MAIL_URL: mailUrl }),
      ...listSignInVariables(deployed),
      AWS_ENDPOINT_URL: findEmulatorUrl(world, stack) ?? NO_EMULATOR.remote,
      AWS_ACCESS_KEY_ID: 'test',
      AWS_SECRET_ACCESS_KEY: 'test',
      AWS_REGION: stack.place.region,
      AWS_DEFAULT_REGION: stack.place.region,
    },
  };
}

interface TestUrl extends UrlTargets {
  readonly url: string;
  readonly logicalId: string;
  /** The first URL of a resource has this variable. */
  readonly variable: string;
}

/** Lists those that lead to a service first, and otherwise those of the last stack. */
function listTestUrls(deployed: readonly DeployedStack[]): readonly TestUrl[] {
  const all = deployed.toReversed().flatMap(({ world, stack }) =>
    listStackTree(world.engine, stack)
      .flatMap((member) => getLocalListeners(world, member).urls ?? [])
      .filter(({ servesOnlyFiles }) => !servesOnlyFiles)
      .map(({ url, logicalId }) => {
        const variable = `OVERCAST_CFN_URL_${logicalId.replace(/\W/g, '_')}`;
        return { url, logicalId, variable, ...findUrlTargets(world, url) };
      }),
  );
  // A test must not pass by bypassing a load balancer that leads nowhere.
  const rank = (one: TestUrl): number =>
    Number(one.leadsToService && (!one.isOnlyLocal || one === all[0]));
  return all.toSorted((a, b) => rank(b) - rank(a));
}

/** Says what the URL of a failed test leads to, if that is in doubt. */
export function describeTestUrl(
  deployed: readonly DeployedStack[],
  output: readonly string[],
): readonly string[] {
  const [own, ...rest] = listTestUrls(deployed);
  if (own === undefined) return [];
  const others = rest.filter(
    (one) =>
      one.leadsToService &&
      !one.isIdle &&
      (own.leadsToService || !one.isOnlyLocal) &&
      one.logicalId !== own.logicalId,
  );
  const entry = others.find(({ isCalled }) => !isCalled) ?? others[0];
  const reason = own.isCalled && !entry?.isCalled ? ', which no other service calls' : '';
  return [
    // Beside a group with a service, an idle one explains only its own status.
    own.emptyGroups[0] &&
      (!own.leadsToService || output.some((line) => /\b503\b/.test(line))) &&
      `No service has the target group ${own.emptyGroups.join(' or ')}, so ${own.logicalId} answers its requests with 503. Deploy the stack that has its service, or add the group to the LoadBalancers of a service.`,
    !own.leadsToService &&
      !own.emptyGroups[0] &&
      `No listener of ${own.logicalId} forwards requests.`,
    entry &&
      `OVERCAST_CFN_URL was ${own.url} (${own.logicalId}). To test ${entry.logicalId}${reason}, use ${entry.variable}.`,
  ].flatMap((text) => text || []);
}

/** Each pool and client has variables that end with its logical ID. The first also has them without. */
function listSignInVariables(deployed: readonly DeployedStack[]): Record<string, string> {
  const pools = deployed.flatMap(({ world, stack }) =>
    listStackTree(world.engine, stack).flatMap((member) => listSignIns(world, member)),
  );
  const values = pools.flatMap(({ logicalId, url, userPoolId, username, password, clients }) => [
    ...Object.entries({
      URL: url,
      POOL_ID: userPoolId,
      USERNAME: username,
      PASSWORD: password,
    }).map(([name, value]) => ({ name, logicalId, value })),
    ...clients.map((one) => ({ name: 'CLIENT_ID', logicalId: one.logicalId, value: one.clientId })),
  ]);
  return Object.fromEntries(
    values.toReversed().flatMap(({ name, logicalId, value }) => [
      [`OVERCAST_CFN_COGNITO_${name}`, value],
      [`OVERCAST_CFN_COGNITO_${name}_${logicalId.replace(/\W/g, '_')}`, value],
    ]),
  );
}

/** Returns this process's variables without its AWS settings, and without stale values of the withheld outputs. */
export function inheritVariables(
  own: NodeJS.ProcessEnv,
  withheld: readonly string[],
): NodeJS.ProcessEnv {
  const credentials = findUserCredentials(own);
  const stale = [
    'OVERCAST_CFN_URL',
    'OVERCAST_CFN_MAIL_URL',
    ...withheld.map((key) => `OUTPUT_${key}`),
  ];
  const kept = Object.entries(own)
    .filter(
      ([name]) =>
        !/^(AWS_|OVERCAST_CFN_(DATABASE_URL|COGNITO_|URL_))/i.test(name) && !stale.includes(name),
    )
    .map(([name, value = '']) => [name, replaceCredentials(value, credentials)]);
  const earlier = own['no_proxy'] || own['NO_PROXY'];
  const direct =
    earlier === '*' ? earlier : [earlier, '127.0.0.1,localhost'].filter(Boolean).join();
  return { ...hideCredentials(Object.fromEntries(kept)), NO_PROXY: direct, no_proxy: direct };
}
