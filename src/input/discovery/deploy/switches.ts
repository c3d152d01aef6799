// Tells which parameter values switch the services of a template on.

import {
  getAtPath,
  getOwnMember,
  isContainerServiceType,
  isScalar,
  UNKNOWN_PART,
} from '../../../base/common/index.ts';
import { viewTemplate } from '../../language/index.ts';
import type { Template } from '../../template/index.ts';
import type { NamedValues } from '../model.ts';

/**
 * Counts each service or nested stack that may exist, and again each one that may run a task.
 *
 * @param values - They can contain `UNKNOWN_PART`, which is taken as not empty
 */
export function scoreServices(template: Template, values: NamedValues): number {
  const { body } = template;
  const { evaluate, listResources } = viewTemplate(template, () => ({
    resolve(name) {
      const value = getOwnMember(values, name) ?? getAtPath(body, ['Parameters', name, 'Default']);
      const isKnown = value !== undefined && isScalar(value);
      return { text: isKnown ? String(value) : UNKNOWN_PART, sources: [] };
    },
    assumesSupplied: true,
  }));
  return listResources()
    .filter(({ type, isNested }) => isNested || isContainerServiceType(type))
    .reduce(
      (score, { properties }) =>
        score + (evaluate(properties['DesiredCount']).text === '0' ? 1 : 2),
      0,
    );
}

/** Lists the values without which fewer services would run. */
export function listSwitches(template: Template, values: NamedValues): readonly string[] {
  const score = scoreServices(template, values);
  return Object.keys(values).filter((name) => {
    const { [name]: _omitted, ...rest } = values;
    return scoreServices(template, rest) < score;
  });
}
