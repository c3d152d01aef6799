// Records what the template has where each finding points, which is the default identity of a finding.

import {
  getAtPath,
  getMember,
  isObject,
  type JsonObject,
  type JsonValue,
  memoize,
  type Path,
  toObject,
  toValuePath,
} from '../../base/common/index.ts';
import type { DeclaredNames, Finding, FindingSite } from '../../base/findings/index.ts';
import type { StackModel } from '../../input/language/index.ts';
import { listStackModels } from '../../runtime/loop/known-images.ts';
import type { World } from '../../runtime/world/index.ts';
import { listRequestedModels, type StackReport } from '../documents/result-document.ts';
import type { StackTarget } from '../targets/targets.ts';

const NAME_PROPERTY = /Name$|Identifier$|^Family$/;
const IMAGE_PROPERTY = /^Image(Identifier)?$/;
const TAG_OR_DIGEST = /(:[\w.-]+)?(@sha256:\w+)?$/;

interface Declarations {
  /** In the form of a template. */
  readonly body: JsonObject;
  readonly names: DeclaredNames;
  /** Each name, as often as it is written. */
  readonly uses: readonly string[];
}

export function addFindingSites(
  reports: readonly StackReport[],
  targets: readonly StackTarget[],
  worlds: readonly World[],
): readonly StackReport[] {
  if (reports.every(({ findings }) => findings.length === 0)) return reports;
  const all = new Map([...listStackModels(worlds), ...reports.flatMap(listRequestedModels)]);
  return reports.map((report) => {
    // Another Region can have a stack of the same name.
    const own = new Map(listRequestedModels(report));
    const read = memoize((stackName: string) => {
      const target = targets.find((one) => one.stackName === stackName);
      const isRejected = target && stackName === report.result.stackName && !report.compiled;
      const model = own.get(stackName) ?? all.get(stackName);
      return readDeclarations(isRejected ? target.template.body : toBody(model));
    });
    const addSite = (finding: Finding): Finding => {
      const { stackName, locatedIn = stackName, where, merged } = finding;
      const names = [...new Set([stackName, locatedIn])].map((name) => read(name).names);
      const site = { ...describeSite(read(locatedIn), toValuePath(where?.path ?? [])), names };
      return {
        ...finding,
        site,
        ...(merged && { merged: merged.map((one) => addSite({ stackName, ...one })) }),
      };
    };
    return { ...report, findings: report.findings.map(addSite) };
  });
}

function toBody(model: StackModel | undefined): JsonObject {
  const resources = Object.values(model?.resources ?? {});
  return {
    Parameters: Object.fromEntries(Object.keys(model?.parameters ?? {}).map((name) => [name, {}])),
    Resources: Object.fromEntries(
      resources.map(({ logicalId, type, properties }) => [
        logicalId,
        { Type: type, Properties: properties },
      ]),
    ),
  };
}

function readDeclarations(body: JsonObject): Declarations {
  const names = new Map<string, Set<string>>();
  const uses: string[] = [];
  const declare = (scope: string, name: string) =>
    names.set(scope, (names.get(scope) ?? new Set<string>()).add(name));
  for (const section of ['Parameters', 'Resources'])
    for (const name of Object.keys(toObject(body[section]))) declare(section, name);
  for (const [logicalId, resource] of Object.entries(toObject(body['Resources']))) {
    const visit = (value: JsonValue | undefined, path: string, key: string): void => {
      if (Array.isArray(value)) for (const item of value) visit(item, path, key);
      else if (isObject(value))
        for (const name of Object.keys(value)) visit(value[name], `${path}/${name}`, name);
      else if (typeof value === 'string' && value !== '' && NAME_PROPERTY.test(key)) {
        uses.push(value);
        for (const owner of [logicalId, getMember(resource, 'Type')]) declare(owner + path, value);
      }
    };
    visit(getMember(resource, 'Properties'), '', '');
  }
  return { body, names, uses };
}

function describeSite({ body, uses }: Declarations, path: Path): Omit<FindingSite, 'names'> {
  const steps = path.flatMap((step, index) => {
    const name = typeof step === 'number' && getAtPath(body, [...path.slice(0, index + 1), 'Name']);
    return [step, name].filter((one) => typeof one === 'string');
  });
  const found = path.length > 3 ? getAtPath(body, path) : undefined;
  const text = found !== undefined && isSimple(found) ? formatValue(found) : '';
  const property = String(path.at(-1));
  return {
    place: steps.join('/'),
    // A new version of an image keeps the faults of the old one.
    value: IMAGE_PROPERTY.test(property) ? text.replace(TAG_OR_DIGEST, '') : text,
    isLoneName: NAME_PROPERTY.test(property) && uses.filter((one) => one === found).length === 1,
  };
}

/** A block has other settings than the faulty one, which can change. */
function isSimple(value: JsonValue): boolean {
  if (Array.isArray(value)) return value.every(isSimple);
  return !isObject(value) || Object.keys(value).every((key) => /^(Ref$|Fn::)/.test(key));
}

function formatValue(value: JsonValue): string {
  return typeof value === 'object' && value !== null
    ? Object.values(value).map(formatValue).join(' ')
    : String(value);
}
