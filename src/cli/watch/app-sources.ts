import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { asString, decodeText, getMember, parseObject } from '../../base/common/index.ts';
import type { DeployRequest } from '../../features/index.ts';
import { tryFileOperation } from './file-state.ts';

type Sources = Pick<DeployRequest, 'target' | 'app' | 'builds'>;

/** Restates a target that is a CDK project as its app and the assembly that the app writes. */
export function resolveAppSources(sources: Sources): Sources {
  const { target, app } = sources;
  if (app !== undefined) return sources;
  const bytes = tryFileOperation(() => readFileSync(join(target, 'cdk.json')));
  if (bytes === undefined) return sources;
  const settings = parseObject(decodeText(bytes));
  const read = (key: string) => asString(getMember(settings, key));
  return {
    ...sources,
    app: read('app') ?? '',
    target: resolve(target, read('output') || 'cdk.out'),
  };
}
