// Gives a test the outputs of stacks in containers, in a form that cannot lead it to the live site.

import tlds from 'tlds' with { type: 'json' };
import { MASK } from '../../../base/common/index.ts';
import type { Stack, StackResource } from '../../../cloudformation/engine/index.ts';
import { localizeAddresses } from '../../../deploy/outcomes/local-listeners.ts';
import { maskNoEcho } from '../../../input/language/index.ts';
import type { World } from '../../../runtime/world/index.ts';

type Outputs = { readonly [key: string]: string };

const QUEUE_ORIGIN = /https:\/\/sqs\.[\w-]+\.amazonaws\.com(\.cn)?(?=\/)/g;
/** The host name of a bucket or an ARN goes to an SDK, and so to the emulator. */
const RESOURCE_NAME = /\b(arn:|s3:\/\/)[\w:/.+=@*-]*/g;
const LOCAL_HOST = /(\/\/([^\s/]*@)?|(?<![\w.-]))(127\.0\.0\.1|localhost|\[::1\])(?![\w.@-])/g;
const REMOTE_HOST =
  /:\/\/|(?<![\p{L}\d_.-])(?<![^/]\/)(([\p{L}\d_-]+\.)+(?!(fifo|json|ya?ml|txt|csv|html|js)(?![\w.-]))\p{L}{2}|(\d+\.){3}\d+(?!\d|\/\d))/u;

export function mayLeadOutside(text: string, localHosts: readonly string[] = []): boolean {
  const rest = localHosts.reduce((all, host) => all.replaceAll(host, 'localhost'), text);
  return REMOTE_HOST.test(rest.replace(RESOURCE_NAME, '').replace(LOCAL_HOST, ' '));
}

/** Only an SDK takes these names. */
const NAMED_TYPE = /^AWS::(DynamoDB|Logs|SSM|SecretsManager|Kinesis|Events|SQS|SNS|IAM)::/;
const SITE_NAME = /^www\.|\.(com|net|org|edu|gov|info|biz|app|dev|cloud|site|[a-z]{2})$/i;
const DOMAINS = [...tlds, 'internal', 'local', 'localhost', 'corp', 'lan'];

function isResourceName({ engine }: World, text: string): boolean {
  const named = Object.values(engine.stacks)
    .flatMap(({ resources }) => Object.values(resources))
    .filter(({ physicalId }) => physicalId === text);
  const isPlain = /^[\w./-]+$/.test(text) && !SITE_NAME.test(text);
  // A bucket is often named after a site, whatever its top-level domain.
  const isOnlyName = ({ type }: StackResource): boolean =>
    NAMED_TYPE.test(type) ||
    (type === 'AWS::S3::Bucket' && !DOMAINS.includes(text.slice(text.lastIndexOf('.') + 1)));
  return isPlain && named.length > 0 && named.every(isOnlyName);
}

export function findEmulatorUrl({ emulators = {} }: World, { place }: Stack): string | undefined {
  return Object.values(emulators).find(({ accountId }) => accountId === place.accountId)?.urls
    ?.local;
}

/** Omits an output that has a hidden value, or an address that does not answer locally. */
export function localizeOutputs(world: World, stack: Stack): Outputs {
  const emulator = findEmulatorUrl(world, stack);
  const entries = Object.entries(stack.outputs).flatMap(([key, value]) => {
    const { text, hosts } = localizeAddresses(world, stack, maskNoEcho(value));
    const local = emulator ? text.replace(QUEUE_ORIGIN, () => emulator) : text;
    const isUsable =
      !local.includes(MASK) &&
      !local.includes('{{database:') &&
      !local.includes('\0') &&
      (isResourceName(world, local) ||
        !mayLeadOutside(local, emulator ? [...hosts, new URL(emulator).host] : hosts));
    return isUsable ? [[key, local] as const] : [];
  });
  return Object.fromEntries(entries);
}
