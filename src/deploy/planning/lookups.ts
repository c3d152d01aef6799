import { formatActorAssumption } from '../../aws/actors/index.ts';
import { listAvailabilityZones } from '../../aws/ec2/index.ts';
import { getParameter, isAssumedParameter } from '../../aws/ssm/index.ts';
import {
  type Environment,
  getMember,
  getOwnMember,
  toArray,
  toEnvironmentKey,
  toObject,
  toPointer,
} from '../../base/common/index.ts';
import { reuseWork } from '../../base/host/index.ts';
import { findStack, type Stack } from '../../cloudformation/engine/index.ts';
import { checkStatic, findPropertySchemas } from '../../cloudformation/properties/index.ts';
import { applyRequestRules, validateAllowedValues } from '../../cloudformation/resources/index.ts';
import {
  listAttributeNames,
  type Registry,
  suggestTypeName,
} from '../../cloudformation/schemas/index.ts';
import {
  createPendingToken,
  expandStack,
  hasPendingToken,
  type StackOutputReference,
  type TemplateLookups,
} from '../../input/language/index.ts';
import {
  findDeployedActor,
  listAllStacks,
  noteUpdateRead,
  type World,
} from '../../runtime/world/index.ts';
import { EXPORT_PREFIX } from '../seeding/cross-region-references.ts';
import { getTargetSources } from '../targets/expand-target.ts';
import { readIncludedFile, type TemplateFiles } from '../targets/included-files.ts';
import {
  createPendingOutputs,
  getPendingOutputs,
  hasPendingExport,
  type PendingOutputs,
} from './pending-outputs.ts';
import { findSsmOrigin, type ParameterReader } from './ssm-origins.ts';

/** Collects assumptions during compilation, to be reported if it succeeds. */
export interface LookupAssumptions {
  readonly texts: string[];
}

/** The assumed CDK bootstrap version (`decisions.md#assumptions`). */
const BOOTSTRAP_VERSION = '32';
const BOOTSTRAP_NAME = /^\/cdk-bootstrap\/[^/]+\/version$/;

export interface LookupScope {
  readonly world: World;
  /** Worlds whose exports, outputs and SSM parameters are visible. */
  readonly worlds: readonly World[];
  readonly place: Environment;
  readonly registry: Registry;
  readonly files: TemplateFiles;
  /** SSM parameters that this stack or a later one creates. */
  readonly pendingParameters?: readonly string[];
  /** SSM parameters whose first value somebody must replace. */
  readonly unfilledParameters?: readonly string[];
  readonly reader?: ParameterReader;
}

export function createLookups(
  {
    world,
    worlds,
    place,
    registry,
    files,
    pendingParameters = [],
    unfilledParameters = [],
    reader,
  }: LookupScope,
  assumed: LookupAssumptions,
  pending: PendingOutputs = createPendingOutputs(),
): TemplateLookups {
  const account = world.accounts[toEnvironmentKey(place)];
  const isMissing = (kind: string) => (name: string) =>
    toArray(getMember(files.world['missing'], kind)).includes(name);
  const { baseValues = {} } = files.substitutions ?? {};
  return {
    ssmParameter(name) {
      const found = [world, ...worlds].map(({ accounts }) => {
        const { ssm, other } = accounts[toEnvironmentKey(place)] ?? {};
        return ssm && other && getParameter(ssm, other, name);
      });
      const known = found.find((parameter) => parameter !== undefined);
      if (known && known.type !== 'SecureString') noteUpdateRead(world, `ssm ${name}`, known.value);
      const value = baseValues[`ssm ${name}`];
      if (known === undefined && value !== undefined) return { type: 'Any', value };
      const isDescribed = Object.hasOwn(account?.ssm.parameters ?? {}, name);
      const actor = isDescribed
        ? undefined
        : findDeployedActor(world, place, { kind: 'parameter', names: [name] });
      if (actor !== undefined) {
        assumed.texts.push(formatActorAssumption(`SSM parameter ${name} has a valid value`, actor));
        return 'assumed';
      }
      if (unfilledParameters.includes(name)) return 'assumed';
      if (known !== undefined) {
        if (isDescribed || reader === undefined) return known;
        const origin = findSsmOrigin(
          [...new Set([world, ...worlds])],
          place,
          { name, ...known },
          reader,
        );
        return { ...known, ...(origin && { origin }) };
      }
      if (name.startsWith(EXPORT_PREFIX)) return 'later';
      if (account !== undefined && !isAssumedParameter(account.ssm, account.other, name)) {
        return undefined;
      }
      if (pendingParameters.includes(name)) return 'later';
      if (!BOOTSTRAP_NAME.test(name)) return 'assumed';
      assumed.texts.push(`The account is bootstrapped (${name} is ${BOOTSTRAP_VERSION})`);
      return { type: 'String', value: BOOTSTRAP_VERSION };
    },
    exportValue(name) {
      const upcoming = hasPendingExport(pending, place, name)
        ? createPendingToken(name)
        : undefined;
      const external = getOwnMember(account?.exports, name)?.toString();
      const key = `export ${name}`;
      return (
        noteUpdateRead(world, key, findExport(worlds, place, name)) ??
        upcoming ??
        external ??
        baseValues[key]
      );
    },
    isParameterMissing: isMissing('ssm'),
    isExportMissing: isMissing('exports'),
    listExports: () => [
      ...listLiveStacks(worlds, place).flatMap(({ exports }) => Object.keys(exports)),
      ...Object.keys(account?.exports ?? {}),
    ],
    listSsmParameters: () =>
      Object.entries(account?.ssm.parameters ?? {}).flatMap(([name, { versions }]) =>
        versions.length === 0 ? [] : name,
      ),
    listStackOutputs: ({ stackName, ...env }) =>
      listLiveStacks(worlds, env)
        .filter((stack) => stack.stackName === stackName)
        .flatMap(({ outputs }) => Object.keys(outputs)),
    stackOutput(output) {
      const key = `output ${output.stackName}.${output.outputName}`;
      const [found, value] = [findStackOutput(output, worlds, pending), baseValues[key]];
      if (typeof found === 'string') {
        // The name of an export cannot have a period, so `exports` also has the outputs of outside stacks.
        const name = `${output.stackName}.${output.outputName}`;
        const isOutside =
          found === 'no-stack' && toEnvironmentKey(output) === toEnvironmentKey(place);
        const known =
          (isOutside ? getOwnMember(account?.exports, name)?.toString() : undefined) ?? value;
        if (known !== undefined) return { value: known };
        return isOutside && isMissing('exports')(name) ? 'no-output' : found;
      }
      if (!hasPendingToken(found.value)) noteUpdateRead(world, key, found.value);
      return found;
    },
    availabilityZones: listAvailabilityZones,
    listAttributes(typeName) {
      const facts = registry.facts(typeName);
      return facts === undefined ? undefined : listAttributeNames(facts);
    },
    isKnownType: (typeName) => registry.facts(typeName) !== undefined,
    suggestType: (typeName) => suggestTypeName(typeName, registry.typeNames()),
    findPropertySchemas(typeName, path) {
      const facts = registry.facts(typeName);
      if (facts === undefined) return [];
      const values =
        facts.values?.[toPointer(path.map((step) => (typeof step === 'number' ? '*' : step)))];
      return [...findPropertySchemas(facts, path), ...(values ? [{ enum: [...values] }] : [])];
    },
    listPropertyErrors(typeName, written) {
      const facts = registry.facts(typeName);
      if (facts === undefined) return [];
      return reuseWork(`property errors ${typeName} ${JSON.stringify(written)}`, () => {
        const { properties, violations } = checkStatic(facts, toObject(written));
        return [
          ...violations,
          ...validateAllowedValues(facts, properties),
          ...applyRequestRules(typeName, properties),
        ];
      });
    },
    includedFile: (location) => readIncludedFile(location, files),
    expand: (template, values) => expandStack(template, values, getTargetSources(files)),
  };
}

function findStackOutput(
  { stackName, outputName, ...place }: StackOutputReference,
  worlds: readonly World[],
  pending: PendingOutputs,
): ReturnType<TemplateLookups['stackOutput']> {
  const stacks = worlds.flatMap(({ engine }) => findStack(engine, place, stackName) ?? []);
  for (const { outputs } of stacks) {
    const value = Object.hasOwn(outputs, outputName) ? outputs[outputName] : undefined;
    if (value !== undefined) return { value };
  }
  const upcoming = getPendingOutputs(pending, { place, stackName });
  if (upcoming?.has(outputName)) return { value: createPendingToken(`${stackName}.${outputName}`) };
  if (upcoming !== undefined) return 'no-output';
  if (stacks.length === 0) return 'no-stack';
  const isComplete = stacks.every(({ status }) => /^(CREATE|UPDATE|IMPORT)_COMPLETE/.test(status));
  return isComplete ? 'no-output' : 'failed-stack';
}

function findExport(worlds: readonly World[], env: Environment, name: string): string | undefined {
  const owner = listLiveStacks(worlds, env).find(({ exports }) => Object.hasOwn(exports, name));
  return owner?.exports[name];
}

function listLiveStacks(worlds: readonly World[], env: Environment): readonly Stack[] {
  return listAllStacks(worlds).filter(
    ({ place, deletedAtMs }) =>
      toEnvironmentKey(place) === toEnvironmentKey(env) && deletedAtMs === null,
  );
}
