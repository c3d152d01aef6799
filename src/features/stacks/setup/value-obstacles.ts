// Names the placeholders that a container rejects, and the services that it needs but that do not run.

import { isFailedRequest, listUnsetVariables } from '../../../base/messages/index.ts';
import type { Stack } from '../../../cloudformation/engine/index.ts';
import { listSignIns } from '../../../deploy/outcomes/local-sign-in.ts';
import { listUserPools, namesPool } from '../../../runtime/backing/index.ts';
import { listNamedStandIns, readServerVariable } from '../../../runtime/containers/index.ts';
import { classifyVariable } from '../../../runtime/variables/index.ts';
import type { World } from '../../../runtime/world/index.ts';
import type { SetupContainer } from './containers.ts';
import type { ConfigEntry } from './format-entry.ts';
import { type Obstacle, type SetupFacts, selectOutput } from './obstacle.ts';

const OUTSIDE_POOL = 'a Cognito user pool outside the stacks';
/** Each has the variables that show it, and the words of those that can switch it off. */
const ABSENT_SERVICES: readonly (readonly [name: string, sign: RegExp, topic: RegExp])[] = [
  [OUTSIDE_POOL, /COGNITO|USER_?POOL/i, /AUTH|COGNITO|LOGIN/i],
  ['Amazon Bedrock', /BEDROCK/i, /BEDROCK|LLM|MODEL|(^|_)AI_/i],
  ['the API of Amazon SES', /(^|_)SES(_(?!SMTP)|$)/i, /MAIL|SES/i],
  ['OpenSearch', /(OPEN|ELASTIC)_?SEARCH/i, /SEARCH/i],
  ['Kafka', /KAFKA|(^|_)MSK_/i, /KAFKA|EVENT|MESSAG/i],
];
const SWITCH =
  /(MODE|PROVIDER|ENABLED?|DISABLED?|BACKEND|DRIVER|STRATEGY|TRANSPORT)$|^(USE|ENABLE|DISABLE|SKIP|MOCK)_/i;
const RESERVED_HOST = /(^|\.)(example(\.(com|net|org))?|test|invalid)$/;
const NAMES_SHOWN = 3;

/** @param taken - The entries of other obstacles */
export function listValueObstacles(
  facts: SetupFacts,
  taken: readonly ConfigEntry[],
): readonly Obstacle[] {
  const { failedContainers = [] } = facts;
  const hasFailed = ({ definition }: SetupContainer): boolean =>
    failedContainers.length === 0 || failedContainers.includes(definition.name);
  const containers = facts.containers.toSorted(
    (a, b) => Number(hasFailed(b)) - Number(hasFailed(a)),
  );
  return containers.flatMap((container): Obstacle | [] => {
    const { key, definition, standIns } = container;
    const output = selectOutput(facts, container);
    if (output.length === 0) return [];
    const isTaken = (name: string): boolean =>
      taken.some(({ path }) => path.at(-1) === name) ||
      (taken.length > 0 && readServerVariable(name) !== undefined);
    const listOpen = (all: SetupContainer['standIns']): readonly string[] =>
      [...new Set(all.flatMap(({ variable }) => variable ?? []))].filter((name) => !isTaken(name));
    // An environment file is in Amazon S3, and can set any variable.
    const unset = definition.unread.includes('environmentFiles') ? listUnsetVariables(output) : [];
    const named = [...listOpen(listNamedStandIns(standIns, output)), ...unset];
    const names =
      named.length > 0 ? named : listOpen(standIns.filter((one) => !one.dependency?.isRealValue));
    if (names.length === 0 || (named.length === 0 && !container.service)) return [];
    const entries = names.map((name) => {
      const [value] = named.length > 0 ? listSafeExamples(facts, name) : [];
      const path = ['containers', key, 'environment', name];
      return value === undefined
        ? ({ path, value: '<test value>', isOpen: true } as const)
        : { path, value };
    });
    const hasEnded = facts.logs.some(
      (one) => (one.container === undefined || !container.service) && one.lines[0],
    );
    const lack = `Container ${definition.name} has ${names.length === 1 ? 'a placeholder' : 'placeholders'} in ${formatNames(names)}`;
    return named.length > 0
      ? {
          text: `${lack}${hasFailed(container) ? ', which its error points to' : ' too'}. Give it a test value`,
          entries,
          isGuess: entries.some((one) => !one.isOpen),
        }
      : {
          text: `${lack}. If it needs a working value, fill one in`,
          entries,
          // A container that goes on has no complaint about them, unless a request fails.
          isForeseen: taken.length > 0 || !(hasEnded || output.some(isFailedRequest)),
        };
  });
}

export function listAbsentServices(facts: SetupFacts): readonly Obstacle[] {
  return facts.containers.flatMap(({ key, definition, service, values, task, stack }) => {
    const { testVariables = [] } = task.local[definition.name] ?? {};
    const names = [...definition.environment, ...definition.secrets].map(({ name }) => name);
    return ABSENT_SERVICES.flatMap(([name, sign, topic]): Obstacle | [] => {
      const switches = names.filter((one) => SWITCH.test(one) && topic.test(one));
      const signs = names.filter(
        (one) => sign.test(one) || (switches.includes(one) && sign.test(values.get(one) ?? '')),
      );
      if (
        !service ||
        (name === OUTSIDE_POOL && hasOwnPool(facts.world, stack, values)) ||
        signs.length === 0 ||
        [...switches, ...signs].some((one) => testVariables.includes(one))
      )
        return [];
      const entries = (switches.length > 0 ? switches : signs.slice(0, 1)).map((variable) => {
        const example = listSafeExamples(facts, variable).find(
          (one) => one !== values.get(variable),
        );
        const value = switches.length > 0 ? (example ?? '<value that switches it off>') : '';
        return { path: ['containers', key, 'environment', variable], value, isOpen: true } as const;
      });
      const text = `Container ${definition.name} uses ${name}, which does not run here. If the application can do without it, switch it off with a test value for ${formatNames(entries.map(({ path }) => path.at(-1) ?? ''))}`;
      return { text, entries };
    });
  });
}

/** An example file can have a real secret, or the address of a live system. */
function listSafeExamples({ hints }: SetupFacts, variable: string): readonly string[] {
  return hints.listExamples(variable).filter((value) => {
    const { hosts, secrets, isAwsLogin } = classifyVariable(variable, value);
    // A name without dots, or under a reserved domain, leads nowhere.
    const isLive = hosts.some((host) => host.includes('.') && !RESERVED_HOST.test(host));
    return !isLive && !isAwsLogin && secrets.length === 0;
  });
}

function hasOwnPool(world: World, stack: Stack, values: SetupContainer['values']): boolean {
  const text = [...values.values()].join();
  return (
    listSignIns(world, stack).length > 0 ||
    listUserPools([world]).some((pool) => namesPool(text, pool))
  );
}

function formatNames(names: readonly string[]): string {
  const more = names.length > NAMES_SHOWN ? ` and ${names.length - NAMES_SHOWN} more` : '';
  return `${names.slice(0, NAMES_SHOWN).join(', ')}${more}`;
}
