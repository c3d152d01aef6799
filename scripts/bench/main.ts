// The entry point of `npm run bench`. See docs/contributing/benchmarks.md.

import assert from 'node:assert/strict';
import { availableParallelism, cpus } from 'node:os';
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import {
  measureCommands,
  measureExplain,
  measureFault,
  measureHistory,
  measureSizes,
} from './commands.ts';
import { measureDailyWork, measureShop, measureStarts } from './docker.ts';
import { emptyCodeCache } from './harness.ts';
import { measureWatch } from './watch.ts';

const PARTS: Record<string, (runs?: number, other?: string) => void | Promise<void>> = {
  commands: measureCommands,
  sizes: measureSizes,
  history: measureHistory,
  fault: measureFault,
  explain: measureExplain,
  docker: measureStarts,
  shop: measureShop,
  daily: measureDailyWork,
  watch: measureWatch,
};

function readOptions(): { names: string[]; runs: number | undefined; other: string | undefined } {
  try {
    const { values, positionals } = parseArgs({
      options: { runs: { type: 'string' }, beside: { type: 'string' } },
      allowPositionals: true,
    });
    for (const name of positionals) assert(Object.hasOwn(PARTS, name), `Unknown part: ${name}`);
    assert(/^[1-9]\d*$/.test(values.runs ?? '1'), 'The runs must be a positive integer');
    const names = positionals.length > 0 ? positionals : Object.keys(PARTS);
    return {
      names,
      runs: values.runs === undefined ? undefined : Number(values.runs),
      other: values.beside && resolve(values.beside),
    };
  } catch (error) {
    console.error(error instanceof Error ? error.message : error);
    console.error(
      `Usage: npm run bench -- [${Object.keys(PARTS).join(' | ')}] [--runs <count>] [--beside <path>]`,
    );
    process.exit(2);
  }
}

const { names, runs, other } = readOptions();
console.log(
  `Node.js ${process.versions.node}, ${availableParallelism()} cores of ${cpus()[0]?.model}`,
);
emptyCodeCache();
for (const name of names) await PARTS[name]?.(runs, other);
