// Says how to supply a missing parameter value in `overcast-cfn.yml`.

import { isGuess, joinHelp } from '../../../../base/common/index.ts';
import type { AccountAnnotator } from '../annotate.ts';

export function describeSetting(stackName: string, parameters: readonly string[]): string {
  const values = parameters.map((name) => `${name}: <value>`).join(', ');
  return `In overcast-cfn.yml, that is under stacks: ${stackName}: { parameters: { ${values} } }.`;
}

/** Adds the setting to each finding that asks for a parameter of a template. */
export const addSettingLines: AccountAnnotator =
  (_part, { project: { stacks } }) =>
  (finding) => {
    if (finding.code !== 'VALUE-INVENTED') return finding;
    const guesses = (finding.restsOn ?? []).filter(
      (one) => isGuess(one) && one.input === 'parameter' && !one.name.startsWith('AWS::'),
    );
    const lines = stacks.flatMap(({ name }) => {
      const own = guesses.filter(({ stackName = finding.stackName }) => stackName === name);
      return own.length === 0
        ? []
        : describeSetting(name, [...new Set(own.map((one) => one.name))]);
    });
    return lines.length === 0 ? finding : { ...finding, ...joinHelp(finding.hint, ...lines) };
  };
