// Compares `explain --evidence` on 6 MB of JSON with a process that only parses it. Also measures
// 10 MB of text with one known message: a log, one long line, near misses and short lines.
import assert from 'node:assert/strict';
import {
  type Cases,
  createDirectory,
  getRuns,
  measureCommand,
  measureInTurns,
  report,
  runCommand,
  toCli,
} from './harness.ts';
import { write } from './projects.ts';

const EVIDENCE_BYTES = 6e6;
const MAX_MEGABYTES = 300;
const TEXT_BYTES = 1e7;
const MAX_TEXT_RATIO = 23;
const START_MS = Date.UTC(2026, 0, 1);

// A crash loop of 100 tasks, with their logs, in a stack with a long history.
const toTaskId = (index: number) => (index % 100).toString(16).padStart(32, '0');
const createTask = (_: unknown, index: number) => ({
  taskArn: `arn:aws:ecs:us-east-1:000000000000:task/shop/${toTaskId(index)}`,
  group: 'service:web',
  stoppedReason: 'Essential container in task exited',
  createdAt: START_MS + index * 1000,
  containers: [{ name: 'web', image: 'web:1', exitCode: 1 }],
});
const createStackEvent = (_: unknown, index: number) => ({
  EventId: `event-${index}`,
  StackName: 'shop',
  LogicalResourceId: `Queue${Math.floor(index / 2) % 200}`,
  ResourceType: 'AWS::SQS::Queue',
  Timestamp: new Date(START_MS - index * 1000).toISOString(),
  ResourceStatus: index % 2 === 0 ? 'UPDATE_COMPLETE' : 'UPDATE_IN_PROGRESS',
});
const createLogEvent = (_: unknown, index: number) => ({
  timestamp: START_MS + index,
  logStreamName: `shop/web/${toTaskId(index)}`,
  message: `Attempt ${index} to reach the database failed, and the next one starts in a few seconds`,
});
const createEvidence = (length: number) => [
  { tasks: Array.from({ length: 100 }, createTask) },
  { StackEvents: Array.from({ length: length / 4 }, createStackEvent) },
  { events: Array.from({ length }, createLogEvent) },
];
const SAMPLE = 10_000;
const evidence = createEvidence(
  Math.ceil((SAMPLE * EVIDENCE_BYTES) / JSON.stringify(createEvidence(SAMPLE)).length),
);

const KNOWN_MESSAGE =
  '(service web) (port 80) is unhealthy in (target-group web) due to (reason Request timed out).';
const createLine = (_: unknown, index: number) =>
  `${new Date(START_MS + index * 50).toISOString()} INFO service worker-${index % 7} handled GET /orders/${index} {"status": 200, "ms": ${index % 90}}`;
const lines = Array.from({ length: Math.ceil(TEXT_BYTES / createLine(0, 0).length) }, createLine);
lines.splice(lines.length / 2, 0, `deploy: ${KNOWN_MESSAGE}`);

const surround = (text: string) => {
  const half = text.repeat(TEXT_BYTES / text.length / 2);
  return `${half}\n\n${KNOWN_MESSAGE.replace(/.{31}/g, '$&\n  ')}\n\n${half}`;
};
const NEAR_MISSES =
  "Note: service web port 80 is unhealthy at times\nResource of type 'x' with\nCannotPull connection refuse\nunable to place a bet, Read-only file\n";
const TEXTS = {
  lines: lines.join('\n'),
  'one-line': lines.join(' '),
  'near-misses': surround(NEAR_MISSES),
  'near-miss-line': surround(NEAR_MISSES.replaceAll('\n', ' ')),
  'one-word': surround('a'),
  'short-lines': surround('a\n'),
};

const cwd = createDirectory();
const parse = [process.execPath, '-e', 'JSON.parse(fs.readFileSync("compact.json", "utf8"))'];
const cases: Cases = { 'JSON.parse': () => measureCommand(parse, { cwd }) };
const files = {
  'compact.json': JSON.stringify(evidence),
  'indented.json': JSON.stringify(evidence, null, 4),
  ...Object.fromEntries(Object.entries(TEXTS).map(([name, text]) => [`${name}.log`, text])),
};
for (const [file, text] of Object.entries(files)) {
  write(cwd, file, text);
  cases[file] = () => {
    const { sample, stdout } = runCommand(toCli(`explain --evidence ${file}`), { cwd });
    assert(file.endsWith('.json') || stdout.includes('TARGET-UNHEALTHY'), `${file}: ${stdout}`);
    return sample;
  };
}
const { max, compare } = await measureInTurns(getRuns(3), cases);
for (const file of Object.keys(files)) {
  compare(file, 'JSON.parse', 'ownCpuMs', file.endsWith('.log') ? MAX_TEXT_RATIO : undefined);
  report(file, max(file, 'megabytes'), 'MB', MAX_MEGABYTES);
}
