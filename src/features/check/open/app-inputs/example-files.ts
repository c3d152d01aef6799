// Lets the example of a settings file stand in for the file, which stays missing in the project.

import { basename, extname, sep } from 'node:path';
import type { Environment } from '../../../../base/common/index.ts';
import { join, realpathSync } from '../../../../base/host/index.ts';
import type { ExampleFile } from '../../../../deploy/project/supplied.ts';
import type { AppHints } from '../../../../input/discovery/index.ts';
import { listNamed } from './find-suspects.ts';
import type { Evidence } from './next-attempt.ts';
import { findEnvironmentField, listStandIns } from './suggest-values.ts';

/** A whole value that marks the place for a real one, such as `<account id>` or `YOUR_REGION`. */
const FILLER = /(?<=[:=[,] *)(["']?)(?:<([\w -]+)>|your[-_]([\w-]+))\1(?=[,;\]} ]|$)/gim;

/** Returns the example of the file that the error is about. */
export function chooseExample(
  used: readonly ExampleFile[],
  { error, misses, hints }: Evidence,
  root: string,
): ExampleFile | undefined {
  const open = hints.listExamples().filter(({ path }) => used.every((one) => one.path !== path));
  const tested = misses.flatMap(({ kind, name }) =>
    kind === 'path' ? open.filter(({ path }) => join(realpathSync(root), path) === name) : [],
  );
  const isNamed = ({ path }: ExampleFile) => {
    const [name, stem] = [basename(path), basename(path, extname(path))].map(RegExp.escape);
    return new RegExp(`(?<![\\w.-])${name}\\b|module (named )?'([^']*[/.])?${stem}'`).test(error);
  };
  // An error that asks for a variable often mentions `.env` too.
  if (listNamed(error, misses, hints.source).some(({ kind }) => kind === 'variable'))
    return undefined;
  return (
    tested.findLast(isNamed) ??
    open.find((one) => isNamed(one) && error.replaceAll(sep, '/').includes(one.path)) ??
    open.find(isNamed) ??
    (misses.findLast(({ isOwn }) => isOwn)?.kind === 'path' ? tested.at(-1) : undefined)
  );
}

/** Returns the contents by absolute path. A base has its own examples, or the real files. */
export function readExamples(
  used: readonly ExampleFile[],
  hints: AppHints,
  root: string,
  environment: Environment,
): { readonly [path: string]: string } {
  const fill = (_: string, quote: string, marked?: string, named?: string) => {
    const name = (marked ?? named ?? '').replace(/\W/g, '_').replace(/^your_|_here$/gi, '');
    const field = findEnvironmentField(name);
    const value = field ? environment[field] : listStandIns(name, environment)[0];
    const mark = quote || (field === 'accountId' ? '"' : '');
    return `${mark}${value}${mark}`;
  };
  return Object.fromEntries(
    hints
      .listExamples()
      .filter(({ path }) => used.some((one) => one.path === path))
      .map(({ path, example }) => [
        join(realpathSync(root), path),
        hints.readExample(example).replace(FILLER, fill),
      ]),
  );
}
