import { getAtPath, type Path } from '../../../base/common/index.ts';
import { parseTemplate, type Template } from '../../template/index.ts';
import { tryOrCollect } from '../collect-errors.ts';
import type { TemplateLookups } from '../compile-types.ts';
import { type ParameterDeclaration, readParameters } from '../parameters/declarations.ts';
import type { ParameterUses } from '../parameters/references.ts';
import { findParameterUses } from '../transforms/parameter-uses.ts';

interface NestedParameter {
  readonly template: Template;
  readonly declaration: ParameterDeclaration;
  readonly uses: ParameterUses;
}

/** Finds the parameter that receives a value, if the nested template has a relative path. */
export function findNestedParameter(
  [section = '', logicalId = '', , property, name]: Path,
  { body }: Template,
  lookups: TemplateLookups,
): NestedParameter | undefined {
  const url = getAtPath(body, [section, logicalId, 'Properties', 'TemplateURL']);
  if (property !== 'Parameters' || typeof url !== 'string' || url.includes('://')) return undefined;
  // The deployment of the nested stack reports the errors of its template.
  return tryOrCollect([], () => {
    const file = lookups.includedFile(url);
    if (typeof file === 'string') return undefined;
    const template = parseTemplate(file.text, file.file);
    const declarations = readParameters(template, []);
    const declaration = declarations.get(String(name));
    return (
      declaration && { template, declaration, uses: findParameterUses(template, declarations) }
    );
  });
}
