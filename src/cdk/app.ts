// Reads what the plugin must know about the assembly that the CDK has just written.

import { readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import {
  getMember,
  isContainerServiceType,
  type JsonObject,
  parseObject,
  toObject,
} from '../base/common/index.ts';
import { openAssembly, type StackArtifact } from '../input/assembly/index.ts';

export interface SynthesizedApp {
  /** The root of the cloud assembly. */
  readonly directory: string;
  readonly stacks: readonly SynthesizedStack[];
  readonly hasService: boolean;
  readonly missingLookups: readonly string[];
  /** False under commands such as `cdk ls`, `cdk destroy` and `cdk rollback`. */
  readonly isForDeployment: boolean;
}

export interface SynthesizedStack
  extends Pick<StackArtifact, 'id' | 'stackName' | 'displayName' | 'templateFile'> {
  /** False if the plugin belongs to another stage. */
  readonly isInScope: boolean;
  /** The IDs of the stack and of all that it depends on. */
  readonly needs: readonly string[];
  /** The stack's own template, and those of its nested stacks. */
  readonly templates: readonly { readonly file: string; readonly body: JsonObject }[];
}

/** @throws UserError `InvalidAssembly` */
export function openSynthesizedApp(
  first: string,
  templatePaths: readonly string[],
): SynthesizedApp {
  const directory = findAssemblyRoot(dirname(resolve(first)));
  const assembly = openAssembly(directory);
  const scope = new Set(templatePaths.map((path) => resolve(path)));
  const stacks = new Map<string, SynthesizedStack>();
  for (const stack of assembly.stacks) {
    const { id, templateFile, dependencies, files } = stack;
    const body = readObject(templateFile);
    const nested = Object.values(files).flatMap(({ path }) =>
      path?.endsWith('.nested.template.json') ? { file: path, body: readObject(path) } : [],
    );
    stacks.set(id, {
      ...stack,
      isInScope: scope.has(resolve(templateFile)),
      needs: [...new Set([id, ...dependencies.flatMap((other) => stacks.get(other)?.needs ?? [])])],
      templates: [{ file: templateFile, body }, ...nested],
    });
  }
  const all = [...stacks.values()];
  return {
    directory,
    stacks: all,
    hasService: all.some(
      (one) => one.isInScope && one.templates.some(({ body }) => hasService(body)),
    ),
    missingLookups: assembly.missingLookups,
    isForDeployment: bundlesAssets(),
  };
}

/** The assembly of a stage is a directory in that of its parent. */
function findAssemblyRoot(directory: string): string {
  const isStage = /[/\\]assembly-[^/\\]+$/.test(directory);
  const isOutput = directory === resolve(process.env['CDK_OUTDIR'] ?? '.');
  return isStage && !isOutput ? findAssemblyRoot(dirname(directory)) : directory;
}

function hasService(body: JsonObject): boolean {
  return Object.values(toObject(body['Resources'])).some((resource) =>
    isContainerServiceType(String(getMember(resource, 'Type'))),
  );
}

/** The CDK CLI does not name its command, but bundles no stack if it needs no deployable assembly. */
function bundlesAssets(): boolean {
  const { CDK_CONTEXT_JSON: text = '{}', CONTEXT_OVERFLOW_LOCATION_ENV: file } = process.env;
  const context = { ...parseObject(text), ...(file && readObject(file)) };
  const stacks = getMember(context, 'aws:cdk:bundling-stacks');
  return !Array.isArray(stacks) || stacks.length > 0;
}

function readObject(file: string): JsonObject {
  return toObject(JSON.parse(readFileSync(file, 'utf8')));
}
