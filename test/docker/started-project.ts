/** Generates Git projects of BusyBox services, and edits that keep or break the start of one. */
import { assertDefined, nextInt, seedRandom } from '../../src/base/common/index.ts';

/** How the image and the task definition of a service reach ECS. */
const DELIVERIES = [
  'the tag latest',
  'an image parameter',
  '--image',
  'a count of 0',
  'CodeDeploy',
  'a task definition file',
  'a CDK asset',
] as const;
const LAYOUTS = ['one stack', 'several stacks', 'nested stacks'] as const;
/** The application can reject the placeholder of its secret, and then starts in no version. */
const SECRETS = ['no secret', 'an outside secret', 'a rejected placeholder'] as const;
const NAMES = ['orders', 'billing', 'search'];

/** Every value of every dimension occurs in this many seeds. */
export const COVERING_SEEDS = DELIVERIES.length;

export interface Project {
  readonly delivery: (typeof DELIVERIES)[number];
  readonly layout: (typeof LAYOUTS)[number];
  readonly secret: (typeof SECRETS)[number];
  readonly services: readonly string[];
  /** The service that an edit changes. */
  readonly edited: string;
  /** A service that the edited one calls when it starts, by its name in Cloud Map. */
  readonly needed: string | undefined;
  readonly hasBalancer: boolean;
  readonly hasConfiguration: boolean;
}

/** The parts of a service that an edit can change. */
export interface Version {
  readonly firstLine: string;
  readonly port: number;
  readonly release: number;
  readonly instruction: string;
  readonly command?: readonly string[];
  readonly variables: { readonly [name: string]: string };
  readonly healthPath: string;
}

export const BASE: Version = {
  firstLine: '',
  port: 8080,
  release: 1,
  instruction: '',
  variables: { GREETING: 'hello' },
  healthPath: '/health',
};

export interface Edit {
  readonly name: string;
  readonly change: Partial<Version>;
}

export interface BreakingEdit extends Edit {
  /** What only a running container shows. No file of the project has this text. */
  readonly error: RegExp;
  /** The application fails only after it has accepted its secret. */
  readonly isLate?: true;
}

const HARMLESS_EDITS: readonly Edit[] = [
  { name: 'source', change: { firstLine: 'echo starting' } },
  { name: 'Dockerfile', change: { release: 2 } },
  { name: 'command', change: { command: ['sh', '-e', '/app/start.sh'] } },
  { name: 'variable', change: { variables: { GREETING: 'welcome' } } },
];

const BREAKING_EDITS: readonly BreakingEdit[] = [
  { name: 'source', change: { firstLine: '. /app/settings.sh' }, error: /open '.app.settings.sh/ },
  {
    name: 'Dockerfile',
    change: { instruction: 'CMD ["sh", "/srv/start.sh"]' },
    error: /open '.srv.start.sh/,
  },
  { name: 'command', change: { command: ['sh', '/app/run.sh'] }, error: /open '.app.run.sh/ },
  { name: 'variable', change: { variables: {} }, error: /GREETING: parameter not set/ },
  { name: 'port', change: { port: 9090 }, error: /refused|listens on port 9090/i, isLate: true },
  { name: 'health path', change: { healthPath: '/ready' }, error: /\b404\b/, isLate: true },
];

/** Deals the items in a seeded order, so that all of them occur before any occurs again. */
export function deal<Item>(seed: number, dimension: string, items: readonly Item[]): Item {
  const random = seedRandom(`${dimension} ${Math.floor((seed - 1) / items.length)}`);
  const left = [...items];
  const order = items.flatMap(() => left.splice(nextInt(random, left.length), 1));
  return assertDefined(order[(seed - 1) % items.length], 'seeds count from 1');
}

export function chooseProject(seed: number): Project {
  const delivery = deal(seed, 'delivery', DELIVERIES);
  const services = NAMES.slice(0, deal(seed, 'services', [1, 2, 3]));
  const edited = deal(seed, 'edited', services);
  return {
    delivery,
    layout: deal(seed, 'layout', LAYOUTS),
    secret: deal(seed, 'secret', SECRETS),
    services,
    edited,
    needed: deal(seed, 'needs', [false, true]) ? services.find((one) => one !== edited) : undefined,
    hasBalancer: delivery === 'CodeDeploy' || deal(seed, 'balancer', [false, true]),
    hasConfiguration: deal(seed, 'configuration', [false, true]),
  };
}

export function chooseEdits(seed: number): { harmless: Edit; breaking: BreakingEdit } {
  return {
    harmless: deal(seed, 'harmless', HARMLESS_EDITS),
    breaking: deal(seed, 'breaking', BREAKING_EDITS),
  };
}

export function describeProject(project: Project): string {
  return [
    project.delivery,
    `${project.edited} of ${project.services.length} in ${project.layout}`,
    project.secret,
    ...(project.needed === undefined ? [] : [`needs ${project.needed}`]),
    ...(project.hasBalancer ? ['a load balancer'] : []),
    ...(project.hasConfiguration ? ['a configuration'] : []),
  ].join(', ');
}
