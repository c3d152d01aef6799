/** How the `awslogs` driver divides a container's output into log events. */
import type { LogStream } from '../../../aws/ecs/index.ts';

/** 256 KiB, less the 26 bytes that CloudWatch Logs counts for each event. */
const MAX_EVENT_BYTES = 262_118;
/** Limits the memory that a user's pattern needs (see `enableRegExpFallback`). */
const SEARCHED_CHARACTERS = 4096;

/** The `strftime` codes of `awslogs-datetime-format`, grouped by the text that they match. */
const DATETIME_CODES: readonly (readonly [codes: string, pattern: string])[] = [
  ['dmyHIMS', '\\d{2}'],
  ['Y', '\\d{4}'],
  ['w', '[0-6]'],
  ['j', '\\d{3}'],
  ['L', '\\.\\d{3}'],
  ['f', '\\d{6}'],
  ['ab', '[A-Z][a-z]{2}'],
  ['AB', '[A-Z][a-z]{2,8}'],
  ['p', '[AP]M'],
  ['z', '[+-]\\d{4}'],
  ['Z', '[A-Z]{2,5}'],
];

/** Returns the messages of a stream's events. Empty lines produce no event. */
export function frameEvents({ lines, driver }: LogStream): readonly string[] {
  if (driver === undefined) return lines;
  const start = compileEventStart(driver);
  const events: string[] = [];
  for (const line of lines) {
    const continues =
      events.length > 0 && start?.test(line.slice(0, SEARCHED_CHARACTERS)) === false;
    events.push(continues ? `${events.pop()}\n${line}` : line);
  }
  return events.flatMap(splitAtSizeLimit);
}

/** Returns undefined without a pattern, and for syntax that only Go has. */
function compileEventStart(driver: NonNullable<LogStream['driver']>): RegExp | undefined {
  const source =
    driver.datetimeFormat?.replace(
      /%([a-zA-Z])/g,
      (text, code: string) => DATETIME_CODES.find(([codes]) => codes.includes(code))?.[1] ?? text,
    ) || driver.multilinePattern;
  try {
    return source ? new RegExp(source) : undefined;
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}

/** Never divides a character. */
function splitAtSizeLimit(message: string): string[] {
  const parts: string[] = [];
  for (let rest = message; rest !== '';) {
    const buffer = new Uint8Array(Math.min(MAX_EVENT_BYTES, 3 * rest.length));
    const { read } = new TextEncoder().encodeInto(rest, buffer);
    parts.push(rest.slice(0, read));
    rest = rest.slice(read);
  }
  return parts;
}
