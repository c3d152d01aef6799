// Chooses among the ways to run a CDK app.

import { type Environment, UserError } from '../../../base/common/index.ts';
import { relative } from '../../../base/host/index.ts';
import { describeSupplied, formatValue, type Supplied } from '../../../deploy/project/supplied.ts';
import { readCdkSettings } from '../../../deploy/targets/cdk/settings.ts';
import type { CdkSynthesis } from '../../../deploy/targets/cdk/synthesize.ts';
import type { TargetOptions } from '../../../deploy/targets/targets.ts';
import type { ProjectChoice } from '../../../input/discovery/index.ts';
import { noteStep } from '../load/note-step.ts';
import type { AppRun } from './app-inputs/app-run.ts';
import { listVariants, useOwnValues, type Variant } from './app-inputs/variants.ts';
import { addAssumptions, EMPTY, type LocatedApp, type OpenedPart } from './opened-part.ts';

/**
 * Opens the first way to run the app that gives a container service.
 *
 * @throws UserError of the first that failed, if none does
 */
export async function openVariants(
  app: LocatedApp,
  partial: Omit<AppRun, 'budget'>,
  { name, shown }: { readonly name: string; readonly shown: string },
  open: (changes: Partial<TargetOptions>) => Promise<OpenedPart>,
): Promise<OpenedPart> {
  const { createRetryBudget, hasOwnMisses, spendRetry, supplyForService, synthesizeApp } =
    await import('./app-inputs/synthesize-app.ts');
  const { markUnsetInputs } = await import('./app-inputs/unset-inputs.ts');
  const run = { ...partial, budget: app.isBase ? undefined : createRetryBudget() };
  const listed = listVariants(app, run.options.context ?? {});
  const variants = app.supplied ? [useOwnValues(app.supplied, listed)] : listed;
  let failure: UserError | undefined;
  let empty: OpenedPart | undefined;
  const queue: Variant[] = [...variants];
  for (const [index, variant] of queue.entries()) {
    if (index > 0 && !spendRetry(run.budget)) break;
    const inputs = variant.values.map(formatValue).join(' ');
    if (inputs !== '') noteStep(run.request, `Passing ${inputs} to the CDK app`);
    try {
      const synthesized = await synthesizeApp(run, variant);
      const { directory: actual, command, environment, supplied } = synthesized;
      const opened = await open({
        target: actual,
        account: environment.accountId,
        region: environment.region,
      });
      const part = {
        ...addAssumptions(
          markUnsetInputs(opened, run, app, supplied),
          [...describeSupplied(supplied), ...synthesized.assumptions],
          supplied,
        ),
        choices: [
          ...describeInputs(name, supplied, variants),
          ...(failure ? [describeFailure(name, failure)] : []),
          ...describeEnvironment(name, synthesized),
          ...opened.choices,
        ],
        assemblies: command === undefined ? [] : [{ actual, shown }],
      };
      const hasStacks = opened.groups.length + opened.unchecked.length > 0 && !opened.lacksStacks;
      if (hasStacks) return part;
      const computed = (app.commands ?? []).flatMap((one) => one.computed);
      const guess = empty ? undefined : supplyForService(run, synthesized, computed);
      if (guess) queue.push(guess);
      empty ??= { ...part, mayHideService: hasOwnMisses(run) };
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      if (index >= variants.length) break; // A guess that fails says nothing about the app.
      // Other inputs would hide the failure of what the project deploys.
      if (
        index === 0 &&
        app.commands?.some(({ file, deploys }) => deploys && file === variant.file)
      )
        throw error;
      // Without "app" in cdk.json, only the commands can run the app.
      if ((variant.app ?? readCdkSettings(app.directory).app) !== undefined) failure ??= error;
      else if (variants.length === 1) throw error;
    }
  }
  if (failure !== undefined) throw failure;
  return empty ?? EMPTY;
}

function describeFailure(subject: string, { message }: UserError): ProjectChoice {
  const reason = `${message} as the project first runs it, so other inputs were checked`;
  return { kind: 'app', subject, chosen: null, reason };
}

function describeInputs(
  subject: string,
  { app, values, paths }: Supplied,
  variants: readonly Variant[],
): readonly ProjectChoice[] {
  const formatApp = (command: string | undefined) => (command ? [`--app "${command}"`] : []);
  const chosen = [
    ...formatApp(app),
    ...values.map(formatValue),
    ...paths.map((path) => `an empty ${relative('.', path)}`),
  ];
  const others = variants.flatMap((one) => (one.app === app ? [] : formatApp(one.app)));
  if (chosen.length + others.length === 0) return [];
  const file = app && variants.find((one) => one.app === app)?.file;
  const origins = [
    ...(file ? [`from ${file}`] : []),
    ...values.map(({ origin }) => origin),
    ...(paths.length > 0 ? ['not built'] : []),
  ];
  const reason = [...new Set(origins)].join(', ') || 'the app of cdk.json';
  const alternatives = others.length > 0 && { alternatives: [...new Set(others)] };
  return [
    { kind: 'app', subject, chosen: chosen.join(' ') || 'cdk.json', reason, ...alternatives },
  ];
}

/** An environment that the user set, or the default one, is no choice. */
function describeEnvironment(
  subject: string,
  { environment, source, reason, alternatives }: CdkSynthesis,
): readonly ProjectChoice[] {
  if (alternatives.length === 0 && (source === 'options' || source === 'default')) return [];
  const format = ({ accountId, region }: Environment) => `aws://${accountId}/${region}`;
  const others = alternatives.length > 0 && { alternatives: alternatives.map(format) };
  return [{ kind: 'app', subject, chosen: format(environment), reason, ...others }];
}
