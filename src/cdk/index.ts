/** A validation plugin for the AWS CDK. See `docs/guides/cdk.md`. */
import { SKIP_PLUGIN_VARIABLE, scaleTimeout } from '../base/common/index.ts';
import { sanitizeText } from '../output/render/index.ts';
import { openSynthesizedApp } from './app.ts';
import type { ValidationContext, ValidationReport, Violation } from './report.ts';
import { runCheck } from './run-check.ts';
import { listViolations, reportUnchecked } from './violations.ts';

export type {
  ValidationContext,
  ValidationReport,
  ViolatingResource,
  Violation,
} from './report.ts';

/** Options for `OvercastPlugin`. */
export interface OvercastPluginOptions {
  /** The environment to select from `overcast-cfn.yml`. @default - the top level of the file */
  readonly environment?: string | undefined;
  /** The time after which the check is given up with a warning. @default 120 */
  readonly timeoutSeconds?: number | undefined;
}

const TIMEOUT_SECONDS = 120;

/**
 * Simulates the app's stacks when the CDK CLI synthesizes them, and reports a service that would
 * not stabilize. It does nothing in unit tests, or if `OVERCAST_CFN_SKIP_PLUGIN` is `true`.
 *
 * @example
 * Validations.of(app).addPlugins(new OvercastPlugin());
 */
export class OvercastPlugin {
  readonly name: string = 'overcast-cfn';
  private readonly options: OvercastPluginOptions;

  constructor(options: OvercastPluginOptions = {}) {
    this.options = options;
  }

  /** The CDK calls this after it has written the assembly. A failure of the check is a warning. */
  validate({ templatePaths, stackTemplates }: ValidationContext): ValidationReport {
    const isSkipped = ['true', '1'].includes(process.env[SKIP_PLUGIN_VARIABLE] ?? '');
    if (isSkipped || !process.env['CDK_OUTDIR']) return { success: true, violations: [] };
    const violations = checkTemplates(templatePaths, this.options);
    const errors = violations.filter(({ severity }) => severity === 'error');
    if (errors.length === 0 && stackTemplates) return { success: true, violations };
    // The CDK CLI refuses every stack that a failed report names, even in a warning.
    for (const one of violations)
      if (!errors.includes(one)) process.stderr.write(formatWarning(one));
    return { success: errors.length === 0, violations: errors };
  }
}

function checkTemplates(
  templatePaths: readonly string[],
  { environment, timeoutSeconds = scaleTimeout(TIMEOUT_SECONDS) }: OvercastPluginOptions,
): Violation[] {
  const [first] = templatePaths;
  if (first === undefined) return [];
  try {
    const app = openSynthesizedApp(first, templatePaths);
    if (!app.hasService) return [];
    if (app.missingLookups.length > 0) {
      const reason = `Lookups have dummy values (${app.missingLookups.join(', ')})`;
      return [reportUnchecked(reason, first, 'The check runs once the CDK CLI has resolved them.')];
    }
    return listViolations(runCheck(app.directory, environment, timeoutSeconds), app, first);
  } catch (error) {
    // The CDK would turn an exception into a failed report.
    const reason = error instanceof Error ? error.message : String(error);
    return [reportUnchecked(reason, first, 'To investigate, run "npx --no overcast-cfn check".')];
  }
}

function formatWarning({ ruleName, description, fix, violatingResources }: Violation): string {
  const lines = [
    `WARNING ${description} (overcast-cfn::${ruleName})`,
    ...violatingResources.flatMap(({ constructPath }) => constructPath ?? []),
    ...(fix === undefined ? [] : `Suggested fix: ${fix}`.split('\n')),
  ];
  return `${sanitizeText(lines.join('\n   '))}\n\n`;
}
