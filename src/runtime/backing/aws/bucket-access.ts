// Gives a bucket in the emulator its CORS rules and its public read access.

import { listKnownStrings, type ResourceStore } from '../../../aws/resources/index.ts';
import { findPublicAccess, listDeniedKeys } from '../../../aws/s3/index.ts';
import {
  filterObjects,
  getMember,
  type JsonObject,
  matchesGlob,
} from '../../../base/common/index.ts';
import type { World } from '../../world/index.ts';
import type { EmulatorClient } from './client.ts';

const RULE_ELEMENTS = {
  AllowedOrigins: 'AllowedOrigin',
  AllowedMethods: 'AllowedMethod',
  AllowedHeaders: 'AllowedHeader',
  ExposedHeaders: 'ExposeHeader',
};

/** Returns no member for a private bucket without rules. */
export function readBucketAccess(
  worlds: readonly World[],
  store: ResourceStore,
  name: string,
  model: JsonObject,
): JsonObject {
  const rules = filterObjects(getMember(model['CorsConfiguration'], 'CorsRules'));
  const local = rules.length > 0 ? listLocalOrigins(worlds) : [];
  const cors = rules.flatMap((rule) => {
    const lists = Object.fromEntries(
      Object.keys(RULE_ELEMENTS).map((key) => [key, [...listKnownStrings(rule[key])]]),
    );
    const { AllowedOrigins: own = [], AllowedMethods = [] } = lists;
    const added = local.filter(
      ([origin]) => !own.includes('*') && own.some((one) => matchesGlob(one, origin)),
    );
    const AllowedOrigins = [...new Set([...own, ...added.map(([, url]) => url)])];
    const age = /^\d+$/.test(String(rule['MaxAge'])) && { MaxAge: [String(rule['MaxAge'])] };
    return own.length > 0 && AllowedMethods.length > 0 ? { ...lists, AllowedOrigins, ...age } : [];
  });
  const publicKeys = [...findPublicAccess(store, name).keys];
  const deniedKeys = [...listDeniedKeys(store, name)];
  return {
    ...(cors.length > 0 && { cors }),
    ...(publicKeys.length > 0 && { publicKeys }),
    ...(deniedKeys.length > 0 && { deniedKeys }),
  };
}

/** A page has the local origin that stands for its public one. */
export function listLocalOrigins(
  worlds: readonly World[],
): readonly (readonly [origin: string, local: string])[] {
  const ports = worlds
    .flatMap(({ docker }) => Object.values(docker))
    .flatMap(({ sites = [], loadBalancers = [] }) => [
      ...sites,
      ...loadBalancers.flatMap(({ hostnames: [name], listeners }) =>
        listeners.map(({ protocol, port, hostPort }) => ({
          origin: `${protocol.toLowerCase()}://${name}${port === 80 || port === 443 ? '' : `:${port}`}`,
          hostPort,
        })),
      ),
    ]);
  return ports.flatMap(({ origin, hostPort }) =>
    ['127.0.0.1', 'localhost'].map((host) => [origin, `http://${host}:${hostPort}`] as const),
  );
}

/** The emulator gets no other statement, because it applies a denial without its condition. */
export async function configureBucketAccess(
  client: EmulatorClient,
  name: string,
  { cors, publicKeys, deniedKeys }: JsonObject,
): Promise<void> {
  const rules = filterObjects(cors).map((rule) =>
    Object.entries({ ...RULE_ELEMENTS, MaxAge: 'MaxAgeSeconds' })
      .flatMap(([key, element]) =>
        listKnownStrings(rule[key]).map((text) => `<${element}>${escapeXml(text)}</${element}>`),
      )
      .join(''),
  );
  const document = `<CORSConfiguration>${rules.map((rule) => `<CORSRule>${rule}</CORSRule>`).join('')}</CORSConfiguration>`;
  await client.callS3(cors ? 'PUT' : 'DELETE', `/${name}?cors`, cors ? document : undefined);
  const Statement = Object.entries({ Deny: deniedKeys, Allow: publicKeys }).flatMap(
    ([Effect, keys]) => {
      const Resource = listKnownStrings(keys).map((key) => `arn:aws:s3:::${name}/${key}`);
      return keys ? { Effect, Principal: '*', Action: 's3:GetObject', Resource } : [];
    },
  );
  const policy = Statement[0] && JSON.stringify({ Version: '2012-10-17', Statement });
  await client.callS3(policy ? 'PUT' : 'DELETE', `/${name}?policy`, policy);
}

function escapeXml(text: string): string {
  return text.replace(/[<>&]/g, (character) => `&#${character.charCodeAt(0)};`);
}
