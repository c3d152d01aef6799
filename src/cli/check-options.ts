// The options of `check` that the clients of the language server and the MCP server can set.

import { omitUndefined } from '../base/common/index.ts';
import type { CheckRequest } from '../features/index.ts';
import {
  collectContext,
  collectParameter,
  type KeyValueOptions,
  parseAccountOption,
  parseRegionOption,
} from './option-values.ts';

type OptionName =
  | 'directory'
  | 'base'
  | 'onlyNew'
  | 'failOn'
  | 'environment'
  | 'allEnvironments'
  | 'parameterOverrides'
  | 'context'
  | 'region'
  | 'account'
  | 'scenario'
  | 'synthesize';

type CheckOptions = { readonly [Name in OptionName]?: CheckRequest[Name] | undefined };

/**
 * Reads options with the parsers of the command line. The check itself rejects combinations,
 * revisions and environments. Each field is named, so that no client can select AWS, a registry,
 * Docker, function runs or credentials for an app.
 *
 * @throws UserError `InvalidOption`
 */
export function parseCheckOptions(options: CheckOptions): CheckRequest {
  const { directory, base, onlyNew, failOn, environment, allEnvironments, synthesize } = options;
  const { parameterOverrides, context, region, account, scenario } = options;
  const values = omitUndefined({
    base,
    failOn,
    environment,
    region: region === undefined ? undefined : parseRegionOption(region),
    account: account === undefined ? undefined : parseAccountOption(account),
    scenario,
  });
  const switches = { ...(onlyNew && { onlyNew }), ...(allEnvironments && { allEnvironments }) };
  return {
    ...values,
    ...switches,
    ...omitUndefined({
      directory,
      synthesize,
      parameterOverrides: parsePairs(parameterOverrides, collectParameter),
      context: parsePairs(context, collectContext),
    }),
    // The commands that a result suggests extend this one.
    command: [
      'check',
      ...(directory === undefined ? [] : [directory.replace(/^-/, './-')]),
      ...Object.entries(values).flatMap(([name, value]) => [toFlag(name), value]),
      ...Object.keys(switches).map(toFlag),
      ...listPairs(parameterOverrides).flatMap((pair) => ['--parameter-overrides', pair]),
      ...listPairs(context).flatMap((pair) => ['--context', pair]),
      ...(synthesize === false ? ['--no-synth'] : []),
    ],
  };
}

function parsePairs(
  values: KeyValueOptions | undefined,
  collect: (text: string, previous: KeyValueOptions) => KeyValueOptions,
): KeyValueOptions | undefined {
  return values && listPairs(values).reduce((all, pair) => collect(pair, all), {});
}

function listPairs(values: KeyValueOptions = {}): string[] {
  return Object.entries(values).map(([name, value]) => `${name}=${value}`);
}

function toFlag(name: string): string {
  return `--${name.replace(/[A-Z]/g, '-$&').toLowerCase()}`;
}
