// Divides generated applications into stacks, and checks the project that they form.

import { posix } from 'node:path';
import type { TestContext } from 'node:test';
import { isObject, type JsonValue, nextInt, seedRandom } from '../../src/base/common/index.ts';
import type { ResultDocument } from '../../src/output/result/index.ts';
import { createRepository } from '../integration/check/sample-repository.ts';
import { overcastJson } from './command.ts';
import {
  type Application,
  createApplication,
  type Edit,
  getAtt,
  ref,
  TIERS,
} from './generated-application.ts';
import { writeProjectFolder } from './project-folder.ts';

export type Files = Record<string, string>;

export const LINKS = ['exports', 'parameters', 'nesting'] as const;

/** What says how the stacks are deployed: `overcast-cfn.yml`, a `deploy.sh` for each part, or nothing. */
export const SOURCES = ['configuration', 'script', 'nothing'] as const;

/** The children are those of the root, those of a stack between them and the root, or SAM applications. */
export const NESTINGS = ['flat', 'deep', 'sam'] as const;

type Tier = (typeof TIERS)[number];

export interface Layout {
  readonly link: (typeof LINKS)[number];
  /** The tiers that start another stack. An exported task definition blocks its own updates. */
  readonly cuts: readonly Tier[];
  /** Default: `configuration`. With `nothing`, links through parameters can only be guessed. */
  readonly source?: (typeof SOURCES)[number];
  /** Default: `flat`. Applies only to the link `nesting`. */
  readonly nesting?: (typeof NESTINGS)[number];
}

/** `root` and `group` are the parents of nested stacks. */
type Names = { readonly [template in Tier | 'root' | 'group']?: string };

export const ONE_TEMPLATE: Layout = { link: 'exports', cuts: [] };

export interface Part {
  readonly name: string;
  readonly layout: Layout;
  readonly edits?: readonly Edit[];
  /** Other paths for templates, relative to the folder of the part. All references follow them. */
  readonly paths?: Names;
  /** Other names for stacks, or other logical IDs for nested stacks. All references follow them. */
  readonly stackNames?: Names;
}

interface GeneratedStack {
  readonly template: string;
  readonly parameters?: Record<string, { readonly stack: string; readonly output: string }>;
}

export function createChooser(seed: number) {
  const state = seedRandom(`project ${seed}`);
  const some = <Item>(items: readonly Item[], count: number): Item[] => {
    const left = [...items];
    return Array.from({ length: count }, () => left.splice(nextInt(state, left.length), 1)).flat();
  };
  const one = <Item>(items: readonly Item[]) => some(items, 1)[0] as Item;
  const layout = (tiers = TIERS.slice(1)): Layout => ({
    link: one(LINKS),
    cuts: some(tiers, one([1, 2, 3])),
  });
  /** Also chooses the source and the kind of nesting. Every link is stated, so none is guessed. */
  const anyLayout = (tiers?: Tier[]): Layout => {
    const plain = layout(tiers);
    const sources = SOURCES.filter((one) => one !== 'nothing' || plain.link !== 'parameters');
    return { ...plain, source: one(sources), nesting: one(NESTINGS) };
  };
  return { one, some, layout, anyLayout };
}

/** Each part is an independent application. A stack is named after its part and its first tier. */
export function generateProject(...parts: readonly Part[]): Files {
  const files: Files = {};
  const stacks: Record<string, GeneratedStack> = {};
  const images: object[] = [];
  for (const part of parts) {
    const { name, layout, edits = [] } = part;
    const application = createApplication(name);
    for (const edit of edits) edit(application);
    files[`${name}/Dockerfile`] = application.dockerfile;
    files[`${name}/server.js`] = "require('./app.js');\n";
    const own = writeTemplates(files, application, part);
    if (layout.source === 'script') files[`${name}/deploy.sh`] = toScript(name, own, layout);
    if ((layout.source ?? 'configuration') !== 'configuration') continue;
    Object.assign(stacks, own);
    images.push({ image: name, dockerfile: `${name}/Dockerfile` });
  }
  return images.length === 0 ? files : { ...files, 'overcast-cfn.yml': toJson({ stacks, images }) };
}

/** Moves a file, or deletes it if there is no target. References to it stay as they are. */
export function moveFile(files: Files, path: string, target?: string): Files {
  const { [path]: text, ...rest } = files;
  if (text === undefined) throw new Error(`There is no file "${path}"`);
  return target === undefined ? rest : { ...rest, [target]: text };
}

function toJson(value: object): string {
  return `${JSON.stringify(value, null, 2)}\n`;
}

/** Adds the templates of an application to the files, and returns its top-level stacks in order. */
function writeTemplates(
  files: Files,
  application: Application,
  { name, layout, paths = {}, stackNames = {} }: Part,
): Record<string, GeneratedStack> {
  const { link, nesting = 'flat' } = layout;
  const toPath = (key: keyof Names) => posix.join(name, paths[key] ?? `${key}.json`);
  const toName = (key: keyof Names) =>
    stackNames[key] ?? (link === 'nesting' ? key : `${name}-${key}`);
  const write = (key: keyof Names, body: object) => {
    files[toPath(key)] = toJson(body);
    return toPath(key);
  };
  const nest = (parent: keyof Names, child: string, Parameters: object) => {
    const path = posix.relative(posix.dirname(toPath(parent)), child);
    return nesting === 'sam'
      ? { Type: 'AWS::Serverless::Application', Properties: { Location: path, Parameters } }
      : { Type: 'AWS::CloudFormation::Stack', Properties: { TemplateURL: path, Parameters } };
  };
  const parent = nesting === 'deep' ? 'group' : 'root';
  const stacks: Record<string, GeneratedStack> = {};
  const children: Record<string, object> = {};
  for (const [tier, { inputs, ...sections }] of divide(application, layout)) {
    const filled = Object.entries(sections).filter(([, all]) => Object.keys(all).length > 0);
    const template = write(tier, Object.fromEntries(filled));
    const pass = <Value>(toValue: (stack: string, output: string) => Value) =>
      Object.fromEntries(
        [...inputs].map(([output, source]) => [output, toValue(toName(source), output)]),
      );
    if (link === 'nesting') {
      const values = pass((stack, output) => getAtt(stack, `Outputs.${output}`));
      children[toName(tier)] = nest(parent, template, values);
    } else
      stacks[toName(tier)] = { template, parameters: pass((stack, output) => ({ stack, output })) };
  }
  if (link !== 'nesting') return stacks;
  const transform = nesting === 'sam' && { Transform: 'AWS::Serverless-2016-10-31' };
  const template = write(parent, { ...transform, Resources: children });
  if (parent === 'group')
    write('root', { Resources: { [toName(parent)]: nest('root', template, {}) } });
  return { [stackNames.root ?? name]: { template: toPath('root') } };
}

/** The script runs in the root of the project. */
function toScript(name: string, stacks: Record<string, GeneratedStack>, { link }: Layout): string {
  const commands = Object.entries(stacks).flatMap(([stackName, { template, parameters = {} }]) => {
    const values = Object.entries(parameters).map(
      ([key, { stack, output }]) =>
        `  ${key}="$(aws cloudformation describe-stacks --stack-name ${stack} --query "Stacks[0].Outputs[?OutputKey=='${output}'].OutputValue" --output text)"`,
    );
    const deploy = (file: string) =>
      [
        `aws cloudformation deploy --stack-name ${stackName} --template-file ${file}`,
        '  --capabilities CAPABILITY_IAM CAPABILITY_AUTO_EXPAND',
        ...(values.length > 0 ? ['  --parameter-overrides', ...values] : []),
      ].join(' \\\n');
    if (link !== 'nesting') return deploy(template);
    return [
      `aws cloudformation package --template-file ${template} --s3-bucket templates --output-template-file ${name}/packaged.yml`,
      deploy(`${name}/packaged.yml`),
    ];
  });
  return ['#!/bin/sh', 'set -e', `docker build -t ${name}:1 ${name}`, ...commands, ''].join('\n');
}

function divide({ name, resources }: Application, { link, cuts }: Layout) {
  const starts = TIERS.filter((tier, index) => index === 0 || cuts.includes(tier));
  const createSection = (): Record<string, object> => ({});
  const templates = new Map(
    starts.map((tier) => [
      tier,
      {
        inputs: new Map<string, Tier>(),
        Parameters: createSection(),
        Resources: createSection(),
        Outputs: createSection(),
      },
    ]),
  );
  const findHome = (id: string) => {
    const own = resources[id]?.tier;
    return own && starts.findLast((tier) => TIERS.indexOf(tier) <= TIERS.indexOf(own));
  };
  for (const [home, { inputs, Parameters, Resources }] of templates) {
    const rewrite = (node: JsonValue): JsonValue => {
      if (Array.isArray(node)) return node.map(rewrite);
      if (!isObject(node)) return node;
      const target = [node['Ref'] ?? node['Fn::GetAtt'] ?? []].flat().map(String);
      const source = findHome(target[0] ?? '') ?? home;
      if (source === home)
        return Object.fromEntries(Object.entries(node).map(([key, one]) => [key, rewrite(one)]));
      const output = target.join('').replaceAll('.', '');
      const Export = link === 'exports' ? { Name: `${name}-${output}` } : undefined;
      Object.assign(templates.get(source)?.Outputs ?? {}, { [output]: { Value: node, Export } });
      if (Export) return { 'Fn::ImportValue': Export.Name };
      inputs.set(output, source);
      Parameters[output] = { Type: 'String' };
      return ref(output);
    };
    for (const [id, { Type, Properties, DependsOn = [] }] of Object.entries(resources)) {
      if (findHome(id) !== home) continue;
      const own = DependsOn.filter((other) => findHome(other) === home);
      Resources[id] = {
        Type,
        ...(own.length > 0 && { DependsOn: own }),
        Properties: rewrite(Properties),
      };
    }
  }
  return templates;
}

export function checkProject(t: TestContext, files: Files, ...args: string[]) {
  return overcastJson(['check', ...args], writeProjectFolder(t, files));
}

/** Runs the check that the CI guide recommends, on a work tree whose last commit is `base`. */
export function checkPullRequest(t: TestContext, base: Files, head: Files, ...args: string[]) {
  const removed = Object.fromEntries(Object.keys(base).map((path) => [path, null]));
  const options = ['--base', 'HEAD', '--only-new', '--fail-on', 'warning', ...args];
  return overcastJson(['check', ...options], createRepository(t, base, { ...removed, ...head }));
}

/** Lists the distinct codes of the errors and warnings, without those that the base has. */
export function listNewCodes({ diagnosis }: ResultDocument): string[] {
  const problems = diagnosis.filter((one) => one.severity !== 'note' && one.introduced !== false);
  return [...new Set(problems.map(({ code }) => code))].sort();
}
