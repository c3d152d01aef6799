// Decides which runs of a CDK app are the user's own, and explains a failure of any other.

import { UserError } from '../../../../base/common/index.ts';
import {
  formatValue,
  isHidden,
  type Supplied,
  type SuppliedValue,
} from '../../../../deploy/project/supplied.ts';
import type { OwnRun } from '../../../../deploy/targets/cdk/credentials.ts';
import { lacksCredentials } from '../../../../deploy/targets/cdk/missing-input.ts';
import { readCdkSettings } from '../../../../deploy/targets/cdk/settings.ts';
import { namesEnvironment } from '../../../../input/discovery/index.ts';
import type { MissingAccess } from '../unchecked.ts';
import type { AppRun, Failure } from './app-run.ts';
import { formatRepeatedCommand } from './next-command.ts';

/** The failure of a run without credentials, of an app that calls AWS. */
export class WithheldError extends UserError {
  readonly access: MissingAccess;

  constructor(cause: UserError, hint: string, access: MissingAccess) {
    super('InvalidAssembly', cause.message, { hint, cause });
    this.access = access;
  }
}

const OPTION = '--allow-app-credentials';
const SDK = /@aws-sdk\/|["']aws-sdk["'/]|\bboto(3|core)\b|awssdk|aws-sdk-go|Amazon\.Runtime/;

/** Returns undefined unless the user asked for this app, and each input is the user's or its default. */
export function findOwnRun(run: AppRun, supplied: Supplied): OwnRun | undefined {
  const { app, request, getHints } = run;
  const { environment } = request;
  const stage = app.stage?.name ?? '';
  const isNamed =
    environment !== undefined &&
    (namesEnvironment(stage, environment) || namesEnvironment(environment, stage));
  const { context } = readCdkSettings(app.directory);
  const isDefault = ({ kind, name, value, isFixed }: SuppliedValue) =>
    value ===
    ((kind === 'context' ? context[name] : undefined) ?? (isFixed && app.selectorDefault));
  const values = supplied.values.filter((one) => !(one.isFixed && isNamed) && !isDefault(one));
  if (app.purpose !== 'requested' || values.length > 0 || hasChosenFiles(supplied))
    return undefined;
  return { readSource: () => getHints().source, place: app.isPlaceChosen && request };
}

function hasChosenFiles({ app, paths, examples = [] }: Supplied): boolean {
  return app !== undefined || paths.length + examples.length > 0;
}

export function isCutOff({ error, evidence }: Failure): boolean {
  return error.chosenVariables !== undefined && lacksCredentials(evidence.error);
}

/** Says why the app got no credentials, and gives the commands with which it gets them. */
export function explainWithheld(run: AppRun, failure: Failure): string {
  const { app, request } = run;
  const { source } = failure.evidence.hints;
  const allow = `If the app only reads from AWS, run \`${formatRepeatedCommand(request, source, [OPTION])}\`.`;
  const start = 'The app calls AWS. It got no credentials, because';
  if (app.isBase)
    return `${start} the code of the base could write old values to your account. ${allow} Otherwise, synthesize both versions yourself, and pass them with --assembly and --base-assembly.`;
  if (app.purpose === 'further')
    return `${start} the command does not name this stage. ${allow} Otherwise, check the stage alone with --environment.`;
  const { supplied, error, evidence } = failure;
  const { values } = supplied;
  const variables = (error.chosenVariables ?? []).filter((name) => source.includes(name));
  const names = [...values.map(formatValue), ...variables];
  const reason = `${start} it could write what check chose to your account${names.length > 0 ? ` (${names.join(', ')})` : ''}.`;
  const canRepeat =
    values.length > 0 &&
    variables.length === 0 &&
    request.base === undefined &&
    !request.allEnvironments &&
    !hasChosenFiles(supplied) &&
    !evidence.misses.some(({ kind }) => kind === 'asset' || kind === 'image') &&
    values.every((one) => !one.isStandIn && !isHidden(one) && !one.origin.endsWith('of the check'));
  if (canRepeat)
    return `${reason} If the values are right, run \`${formatRepeatedCommand(request, source, [], values)}\`. To allow credentials in every run, add ${OPTION} instead.`;
  return `${reason} ${allow} Otherwise, set every input yourself (--verbose lists them), including --account and --region.`;
}

/** An app can replace the SDK's error with its own. */
export function suggestAccess({ request }: AppRun, failure: Failure): string | undefined {
  const { source } = failure.evidence.hints;
  if (failure.error.chosenVariables === undefined || !SDK.test(source)) return undefined;
  return `This run had no AWS credentials. If the app needs them and only reads from AWS, run \`${formatRepeatedCommand(request, source, [OPTION])}\`.`;
}
