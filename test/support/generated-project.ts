// Divides generated applications into stacks, and checks the project that they form.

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

export interface Layout {
  readonly link: (typeof LINKS)[number];
  /** The tiers that start another stack. An exported task definition blocks its own updates. */
  readonly cuts: readonly (typeof TIERS)[number][];
}

export const ONE_TEMPLATE: Layout = { link: 'exports', cuts: [] };

export interface Part {
  readonly name: string;
  readonly layout: Layout;
  readonly edits?: readonly Edit[];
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
  return { one, some, layout };
}

/** Each part is an independent application. A stack is named after its part and its first tier. */
export function generateProject(...parts: readonly Part[]): Files {
  const files: Files = {};
  const stacks: Record<string, object> = {};
  const write = (path: string, value: object) => {
    files[path] = `${JSON.stringify(value, null, 2)}\n`;
    return path;
  };
  for (const { name, layout, edits = [] } of parts) {
    const application = createApplication(name);
    for (const edit of edits) edit(application);
    files[`${name}/Dockerfile`] = application.dockerfile;
    files[`${name}/server.js`] = "require('./app.js');\n";
    const children: Record<string, object> = {};
    for (const [tier, { inputs, ...sections }] of divide(application, layout)) {
      const filled = Object.entries(sections).filter(([, all]) => Object.keys(all).length > 0);
      const template = write(`${name}/${tier}.json`, Object.fromEntries(filled));
      const pass = (toValue: (source: string, output: string) => object) =>
        Object.fromEntries(
          [...inputs].map(([output, source]) => [output, toValue(source, output)]),
        );
      if (layout.link === 'nesting') {
        const Parameters = pass((source, output) => getAtt(source, `Outputs.${output}`));
        children[tier] = {
          Type: 'AWS::CloudFormation::Stack',
          Properties: { TemplateURL: `${tier}.json`, Parameters },
        };
      } else {
        const parameters = pass((source, output) => ({ stack: `${name}-${source}`, output }));
        stacks[`${name}-${tier}`] = { template, parameters };
      }
    }
    if (layout.link === 'nesting')
      stacks[name] = { template: write(`${name}/root.json`, { Resources: children }) };
  }
  const images = parts.map(({ name }) => ({ image: name, dockerfile: `${name}/Dockerfile` }));
  write('overcast-cfn.yml', { stacks, images });
  return files;
}

function divide({ name, resources }: Application, { link, cuts }: Layout) {
  const starts = TIERS.filter((tier, index) => index === 0 || cuts.includes(tier));
  const createSection = (): Record<string, object> => ({});
  const templates = new Map(
    starts.map((tier) => [
      tier,
      {
        inputs: new Map<string, string>(),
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
