/** Seeded and scripted walks through the runbook. Status is followed from every state on the way. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import * as fc from 'fast-check';
import { ADDRESSES, listSteps } from '../../../src/features/migrate/index.ts';
import { createTempDir } from '../command.ts';
import { IMAGE, STAGED } from '../migration.ts';
import { supports } from '../platform.ts';
import { startDnsServer, startHttpsServer } from '../probe-servers.ts';
import { type Loss, passTime, SIDES, type Side } from './account.ts';
import { deleteAppRunner, deployHotfix, HOTFIX_NAMES } from './app-runner.ts';
import { closeNetwork, LAYOUT_NAMES, setAliases } from './clients.ts';
import { followStatus, readStatus } from './follow.ts';
import { removeFromSide } from './host.ts';
import { setLoad } from './load.ts';
import {
  addDrift,
  assertEmergencySafe,
  deployImage,
  listAllSteps,
  setWeights,
  takeStep,
} from './moves.ts';
import { NAME_SERVER } from './reader.ts';
import { getRoot } from './runbook.ts';
import {
  createWorld,
  NEW_HOST,
  restoreWorld,
  type Snapshot,
  saveWorld,
  type Variant,
  type World,
} from './world.ts';

export const KINDS = [
  'next',
  'rollback',
  'stop',
  'repeat',
  'out-of-order',
  'drift',
  'weights',
  'outage',
  'pipeline',
  'hotfix',
  'deletion',
  'removal',
  'load',
  'alias',
  'closure',
] as const;

export type Kind = (typeof KINDS)[number];

const WEIGHTS = ['100,0', '100,0', '1,0', '0,100', '0,0', '50,50', '70,30', '100,100', '0,1'];
const STOPS = [1, 1, 2, 2, 3, 3, 4, 4, 5, 6, 7, 8, 9];
const LONG_STOPS = Array.from({ length: 24 }, (_, index) => index + 1);
const IMAGES = [IMAGE.replace(/@.*/, ':latest'), IMAGE.replace(/a{64}/, 'b'.repeat(64))];

export async function startProbeServers() {
  const dns = await startDnsServer(() => [
    { name: 'example.com', type: 'NS', data: NAME_SERVER },
    { name: STAGED['alb-created'].dnsName, type: 'A', data: '127.0.0.1' },
    { name: NEW_HOST, type: 'A', data: '127.0.0.1' },
  ]);
  const { close, ...https } = await startHttpsServer(['api.example.com', NEW_HOST]);
  return { access: { resolver: dns.resolver, ...https }, close: () => [dns.close(), close()] };
}

/**
 * Makes a move, such as `worker-on`, `cutover-4 2` (stopped at its second point), `switch unverified`,
 * `weights 100,0`, `drift adopted`, `down ecs`, `up ecs`, `deploy <image>`, `hotfix image`, `load 20`,
 * `wait 80` (hours), `remove ecs certificate`, `remove appRunner domain`, `alias chain`, `close`,
 * `delete` or `delete described`.
 */
async function makeMove(world: World, move: string): Promise<string> {
  const [name = '', argument = '', loss] = move.split(' ');
  if (name === 'weights') setWeights(world, argument.split(',').map(Number));
  else if (name === 'drift') addDrift(world, argument as 'adopted' | 'rebuild');
  else if (name === 'deploy') deployImage(world, argument);
  else if (name === 'hotfix') deployHotfix(world, argument);
  else if (name === 'delete') deleteAppRunner(world, argument === 'described');
  else if (name === 'remove') removeFromSide(world, argument as Side, loss as Loss);
  else if (name === 'alias') setAliases(world, argument);
  else if (name === 'close') closeNetwork(world);
  else if (name === 'load' && world.account.isClosed) closeNetwork(world, Number(argument));
  else if (name === 'load') setLoad(world, Number(argument));
  else if (name === 'wait') passTime(world.account, Number(argument) * 3600);
  else if (name === 'down' || name === 'up')
    world.account.isDown[argument as Side] = name === 'down';
  else return takeStep(world, name, Number(argument), argument !== 'unverified');
  return 'done';
}

export async function openModel(t: TestContext, variant: Variant, probes: World['access']) {
  const world = createWorld(createTempDir(t), variant, probes);
  const forward = listSteps(world.migration).map(({ id }) => id);
  const starts = new Map<string, Snapshot>([['', saveWorld(world)]]);
  for (const id of forward) {
    assert.equal(await takeStep(world, id), 'passed', id);
    starts.set(id, saveWorld(world));
  }
  const proven = new Set<string>();

  /** @param choose - Returns the next move, or undefined at the end of the walk. */
  async function walk(title: string, start: string, choose: () => Promise<string | undefined>) {
    restoreWorld(world, starts.get(start) ?? assert.fail(start));
    const log = [`through ${start}`];
    const outcomes: string[] = [];
    try {
      for (let move = await choose(); move; move = await choose()) {
        log.push(move);
        outcomes.push(await makeMove(world, move));
        log.push(`${log.pop()}: ${outcomes.at(-1)}`);
        if (supports('posixShell')) assertEmergencySafe(world, (await readStatus(world)).emergency);
        const [reached, length] = [saveWorld(world), log.length];
        for (const intent of ['next', 'rollback'] as const) {
          await followStatus(world, intent, log, proven);
          restoreWorld(world, reached);
          log.length = length;
        }
      }
    } catch (cause) {
      throw new Error(`${title}: ${(cause as Error).message}\n${log.join('\n')}`, { cause });
    }
    return outcomes;
  }

  return {
    world,
    /** Makes the moves after the step `start`, and returns their outcomes. */
    play(start: string, ...moves: string[]) {
      return walk('Scripted walk', start, async () => moves.shift());
    },
    async walkSeed(seed: number, kinds: readonly Kind[] = KINDS) {
      const numbers = await fc.sample(fc.noBias(fc.nat()), { seed, numRuns: 64 });
      const pick = <T>(items: readonly T[]) => items[Number(numbers.pop()) % items.length] as T;
      // Most of what can go wrong needs a running service.
      const start = pick(['', ...forward, ...forward.slice(forward.indexOf('ready'))]);
      let [remaining, last] = [pick([3, 5, 8]), start || 'prepare'];
      const chooseMove = async (kind: Kind): Promise<string> => {
        if (kind === 'drift') return `drift ${pick(['adopted', 'rebuild'])}`;
        if (kind === 'weights' && world.migration.domain) return `weights ${pick(WEIGHTS)}`;
        if (kind === 'outage')
          return `${pick(['down', 'down', 'up'])} ${pick(['ecs', 'appRunner'])}`;
        if (kind === 'pipeline' && isHandedOver(world)) return `deploy ${pick(IMAGES)}`;
        if (kind === 'hotfix') return `hotfix ${pick(HOTFIX_NAMES)}`;
        if (kind === 'deletion') return pick(['delete', 'delete described']);
        if (kind === 'removal') return `remove ${pick(SIDES)} ${pick(['domain', 'certificate'])}`;
        if (kind === 'load') return `load ${pick([0, 1, 3, 8, 20, 40])}`;
        if (kind === 'alias') return `alias ${pick(LAYOUT_NAMES)}`;
        if (kind === 'closure') return 'close';
        if (kind === 'repeat') return last;
        const { next, rollback } = await readStatus(world);
        const isBack = kind === 'rollback' || (kind === 'stop' && pick([true, false]));
        const named = (isBack ? (rollback ?? next) : (next ?? rollback)) ?? last;
        last = kind === 'out-of-order' ? pick(listAllSteps(world)).id : named;
        return kind === 'stop'
          ? `${last} ${pick(last.endsWith('rebuild') ? LONG_STOPS : STOPS)}`
          : last;
      };
      return walk(`SEED=${seed}`, start, async () =>
        remaining-- > 0 ? chooseMove(pick(kinds)) : undefined,
      );
    },
  };
}

/** The runbook allows deployments to ECS only while Terraform ignores the service's revision. */
function isHandedOver(world: World): boolean {
  const file = `${getRoot(world, 'rebuild').path}/service.tf`;
  return (
    ADDRESSES.service in world.states.rebuild &&
    /ignore_changes.*task_definition/.test(world.files.get(file) ?? '')
  );
}
