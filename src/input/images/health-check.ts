import { createTextBudget } from './budget.ts';
import { getProgramCatalog } from './catalog.ts';
import { findClosedPort, mayServe, type ResolvedContainer } from './connections.ts';
import {
  createShellLookup,
  describeMissingProgram,
  type InferredFault,
  isProgramMissing,
} from './container.ts';
import { getCommandLine } from './process.ts';
import { evaluateScript, parseScript, toProgramName } from './shell.ts';

/** A container health check that cannot pass. */
export interface HealthCheckFault extends InferredFault {
  readonly kind: 'program' | 'port';
  /** What the check prints. */
  readonly output: string;
}

const LOCAL_URL =
  /^(?<scheme>https?:\/\/)?(?:localhost|127\.0\.0\.1|0\.0\.0\.0|\[::1\])(?::(?<port>\d+))?(?<path>\/.*)?$/;
/** Frameworks commonly serve these paths on a management port. */
const MANAGEMENT_PATH = /^\/(actuator|manage|q\/|healthcheck$|metrics)/;
const MAX_NESTED_SHELLS = 8;
const PROPERTY = ['HealthCheck', 'Command'];

export function findHealthCheckFault(
  container: ResolvedContainer,
  neighbors: readonly ResolvedContainer[],
): HealthCheckFault | undefined {
  const [form, ...args] = container.healthCheck;
  if (form !== 'CMD' && form !== 'CMD-SHELL') return undefined;
  const budget = createTextBudget();
  const check = (words: readonly string[], depth = 0): HealthCheckFault | undefined => {
    const [program = '', option, text = ''] = words;
    const fault =
      checkForm(container, words) ??
      checkProgram(container, words) ??
      checkPort(container, neighbors, words);
    if (fault !== undefined || !/^(ba)?sh$/.test(toProgramName(program)) || option !== '-c')
      return fault;
    if (depth >= MAX_NESTED_SHELLS) return undefined;
    const script = parseScript(text, createShellLookup(container), budget);
    const faults: HealthCheckFault[] = [];
    const run = (command: readonly string[]) => {
      const found = check(command, depth + 1);
      return found && faults.push(found) && 1;
    };
    const [first] = script.isLinear && evaluateScript(script, run) ? faults : [];
    return first && { ...first, isProven: faults.every(({ isProven }) => isProven) };
  };
  return check(form === 'CMD' ? args : ['/bin/sh', '-c', args.join(' ')]);
}

/** No image has a program whose name is a keyword of the check, or the start of a JSON list. */
function checkForm(
  { name }: ResolvedContainer,
  words: readonly string[],
): HealthCheckFault | undefined {
  if (
    !/^CMD(-SHELL)?\b[, ]|^\[["']?[\w./-]+["']?,|^\[ ["']?[\w./-]+["']?, (?![=!])/.test(
      words.join(' '),
    )
  )
    return undefined;
  return {
    kind: 'program',
    isProven: true,
    key: 'form',
    title: `The health check of container ${name} has a list or a keyword in place of its command`,
    evidence: 'ECS reads only the first item as a keyword, and does not split the others',
    hint: 'The check cannot pass, so ECS replaces every task. Use ["CMD-SHELL", "<the command>"], or CMD with each argument as an item of its own.',
    property: PROPERTY,
    output: 'command not found',
  };
}

function checkProgram(
  container: ResolvedContainer,
  [path = '', ...args]: readonly string[],
): HealthCheckFault | undefined {
  const missing = isProgramMissing(container, path);
  const { entrypoint = [], args: command = [] } = getCommandLine(container);
  const installs = /\b(apk|apt|apt-get|yum|dnf|microdnf)\s/.test(
    [...entrypoint, ...command].join(' '),
  );
  if (missing === false || installs) return undefined;
  const program = toProgramName(path);
  const url = args.find((arg) => LOCAL_URL.test(arg))?.replace('localhost', '127.0.0.1');
  const other = ['curl -fsS -o', 'wget -q -O']
    .map((start) => start.split(' '))
    .find(([name = '']) => container.profile?.programs?.[name] === true);
  const alternative = url !== undefined &&
    other &&
    program !== 'sh' && ['CMD', ...other, '/dev/null', url];
  return {
    kind: 'program',
    // A start script could install the program.
    isProven: missing === true && container.process.isAlone,
    key: path,
    title: `The health check of container ${container.name} needs ${path}, which is not in its image`,
    evidence: describeMissingProgram(container, path),
    hint:
      program === 'sh'
        ? 'CMD-SHELL needs a shell, so ECS replaces every task. Use CMD with a program that the image contains, or remove the HealthCheck.'
        : `The check cannot pass, so ECS replaces every task. Install ${program} in the final stage of the image, or use ${alternative ? other[0] : 'a program that it contains'}.`,
    property: PROPERTY,
    missingProgram: path,
    output: `${path}: not found`,
    ...(alternative && {
      fix: { summary: `Run the health check with ${other[0]}`, value: alternative },
    }),
  };
}

function findRequest([path, ...args]: readonly string[]) {
  const program = toProgramName(path);
  if (program === 'nc') {
    const port =
      args.some((arg) => LOCAL_URL.test(arg)) && /(?:localhost|\.1) (\d+)/.exec(args.join(' '));
    return port && !/(^| )-\w*u/.test(args.join(' '))
      ? { port: Number(port[1]), path: '', isPortOmitted: false }
      : undefined;
  }
  const isRedirected = args.some((arg) => /^(-x|--(proxy|unix-socket|connect-to))/.test(arg));
  if ((program !== 'curl' && program !== 'wget') || isRedirected) return undefined;
  const url = args.map((arg) => LOCAL_URL.exec(arg)?.groups).find(Boolean);
  return (
    url && {
      port: Number(url['port'] ?? (url['scheme'] === 'https://' ? 443 : 80)),
      path: url['path'] ?? '',
      isPortOmitted: url['port'] === undefined,
    }
  );
}

function checkPort(
  container: ResolvedContainer,
  neighbors: readonly ResolvedContainer[],
  words: readonly string[],
): HealthCheckFault | undefined {
  const request = findRequest(words);
  if (request === undefined) return undefined;
  const { port, path, isPortOmitted } = request;
  const { name, listener, ports: mapped, healthCheck, profile } = container;
  // A check on localhost needs no port mapping, so mappings only suggest that a port was left out.
  // A server that maps a TLS port commonly answers on port 80 too.
  const isPortForgotten =
    isPortOmitted &&
    !mapped.some((other) => other % 1000 === 443) &&
    listener.ports === undefined &&
    mapped.length > 0 &&
    mapped.every(Number.isInteger) &&
    !container.hasEnvironmentFiles &&
    !mayServe([container, ...neighbors], port);
  const closed = isPortForgotten
    ? {
        isProven: false,
        open: mapped,
        evidence: `The URL has no port, and PortMappings lists only port ${mapped.join(' and ')}`,
      }
    : findClosedPort(container, neighbors, port);
  if (closed === undefined || getProgramCatalog().adminPorts.includes(port)) return undefined;
  const { evidence, open } = closed;
  // An application can open a second port for health checks.
  const isProven = closed.isProven && (profile?.server !== undefined || mapped.includes(port));
  if (!isProven && MANAGEMENT_PATH.test(path) && !mapped.includes(port) && port !== 80)
    return undefined;
  const value = healthCheck.map((word) =>
    word.replace(/(localhost|127\.0\.0\.1)(:\d+)?(?=\/|$| \|)/g, `$1:${open[0]}`),
  );
  return {
    kind: 'port',
    isProven,
    key: `${port} ${open.join(' ')}`,
    symptom: { port },
    title: `The health check of container ${name} connects to port ${port}, but the container ${isProven ? 'listens' : 'appears to listen'} on ${open.join(' and ')}`,
    evidence,
    hint: `ECS replaces every task if nothing listens on that port. ${listener.ports?.isFromExpose ? `EXPOSE may be out of date. Unless the application listens on ${port}, point` : 'Point'} the check at port ${open.join(' or ')}.`,
    property: PROPERTY,
    output: `Failed to connect to localhost port ${port}: Connection refused`,
    fix: { summary: `Point the health check at port ${open[0]}`, value },
    ...('caveat' in closed && { caveat: closed.caveat }),
    ...(listener.ports?.isFromExpose && { isFromExpose: true }),
  };
}
