import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parse } from 'yaml';
import { assertDefined } from '../../src/base/common/index.ts';
import { ROOT } from '../support/root.ts';

export type Values = Readonly<Record<string, string>>;

interface Action {
  readonly inputs: Readonly<Record<string, { readonly default?: string }>>;
  readonly outputs: Readonly<Record<string, { readonly value: string }>>;
  readonly runs: { readonly steps: readonly (ScriptStep | CacheStep)[] };
}

interface CacheStep {
  readonly id?: string;
  readonly if?: string;
  readonly uses: `actions/cache/${'restore' | 'save'}@${string}`;
  readonly with: { readonly path: string; readonly key: string };
}

interface ScriptStep {
  readonly id?: string;
  readonly if?: string;
  readonly shell: string;
  readonly run: string;
  readonly env?: Values;
  readonly 'working-directory': string;
}

/** The directories of a job. */
export interface Job {
  readonly actionPath: string;
  readonly workspace: string;
  readonly temp: string;
  /** Stands in for the cache service. */
  readonly cache: string;
}

export const ACTION: Action = parse(readFileSync(join(ROOT, 'action.yml'), 'utf8'));

export const SCRIPTS = ACTION.runs.steps.flatMap((step) => ('run' in step ? step.run : []));

/** Runs the steps of action.yml as the runner does: outputs are evaluated even if a step fails. */
export function runAction(
  { actionPath, workspace, temp, cache }: Job,
  inputs: Values,
  steps = ACTION.runs.steps,
) {
  const context = new Map([['github.action_path', actionPath]]);
  for (const [name, input] of Object.entries(ACTION.inputs))
    context.set(`inputs.${name}`, inputs[name] ?? input.default ?? '');
  for (const name of Object.keys(inputs)) assert(name in ACTION.inputs, name);
  const evaluate = (text: string) =>
    text.replace(/\$\{\{ (.+?) \}\}/g, (_, name: string) =>
      name.startsWith('steps.')
        ? (context.get(name) ?? '')
        : assertDefined(context.get(name), name),
    );
  const run = { code: 0, log: '', summary: '' };
  const holds = (comparison: string) => {
    const [, name = '', operator, value] = assertDefined(
      /^(\S+) ([=!])= '(\w+)'$/.exec(comparison) ?? undefined,
      comparison,
    );
    return (context.get(name) === value) === (operator === '=');
  };
  for (const step of steps) {
    if (step.if?.split(' && ').every(holds) === false) continue;
    if ('uses' in step) {
      const entry = join(cache, evaluate(step.with.key));
      const isSave = step.uses.startsWith('actions/cache/save@');
      if (!isSave && !existsSync(entry)) continue;
      for (const [index, path] of evaluate(step.with.path).split('\n').entries()) {
        const stored = join(entry, String(index));
        cpSync(isSave ? path : stored, isSave ? stored : path, { recursive: true });
      }
      context.set(`steps.${step.id}.outputs.cache-hit`, 'true');
      continue;
    }
    const directory = mkdtempSync(join(temp, 'step-'));
    const files = {
      GITHUB_OUTPUT: join(directory, 'output'),
      GITHUB_STEP_SUMMARY: join(directory, 'summary'),
    };
    for (const file of Object.values(files)) writeFileSync(file, '');
    const stepEnv = Object.entries(step.env ?? {}).map(([name, text]) => [name, evaluate(text)]);
    const args = ['--noprofile', '--norc', '-eo', 'pipefail', '-c', evaluate(step.run)];
    const { status, stdout, stderr } = spawnSync(step.shell, args, {
      cwd: resolve(workspace, evaluate(step['working-directory'])),
      encoding: 'utf8',
      env: {
        ...process.env,
        ...files,
        GITHUB_ACTION_PATH: actionPath,
        GITHUB_WORKSPACE: workspace,
        RUNNER_TEMP: temp,
        DOCKER_HOST: `unix://${temp}/no-engine.sock`,
        NODE_ENV: 'production', // Makes npm omit the build tools by default.
        npm_config_offline: 'true', // Installing this repository has filled the cache.
        ...Object.fromEntries(stepEnv),
      },
    });
    run.code = assertDefined(status ?? undefined, 'the step exits');
    run.log += stdout + stderr;
    run.summary += readFileSync(files.GITHUB_STEP_SUMMARY, 'utf8');
    const written = readFileSync(files.GITHUB_OUTPUT, 'utf8');
    for (const [, name, value, , lines] of written.matchAll(
      /^([\w-]+)(?:=(.*)|<<(.+)\n([\s\S]*?)\n\3)$/gm,
    ))
      context.set(`steps.${step.id}.outputs.${name}`, value ?? lines ?? '');
    if (run.code !== 0) break;
  }
  const outputs: Values = Object.fromEntries(
    Object.entries(ACTION.outputs).map(([name, { value }]) => [name, evaluate(value)]),
  );
  return { ...run, outputs };
}

/** Runs only the step that converts the inputs, on this repository's build. The others hash all sources. */
export function runDeployStep(job: Job, inputs: Values) {
  const steps = ACTION.runs.steps.filter(({ id }) => id === 'deploy');
  return runAction({ ...job, actionPath: ROOT }, inputs, steps);
}
