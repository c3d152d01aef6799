import { toPropertyPath } from '../../../analysis/lint/problems.ts';
import type { LintRule } from '../../../analysis/lint/rule.ts';
import { getAtPath, type Path, toArray } from '../../../base/common/index.ts';
import type { Template } from '../../../input/template/index.ts';

/** Reports a variable whose unquoted value YAML reads as a number with other digits. */
export const convertedVariableRule: LintRule = {
  id: 'ecs/converted-variable',
  code: 'VALUE-CONVERTED',
  severity: 'warning',
  resourceTypes: ['AWS::ECS::TaskDefinition'],
  appliesOn: ['validate', 'plan'],
  source: 'YAML 1.1, integer type',
  check({ targets, template }) {
    if (template.format !== 'yaml' || template.warnings.length === 0) return [];
    const list = (path: Path): readonly Path[] =>
      toArray(getAtPath(template.body, path)).map((_, index) => [...path, index]);
    const lines = template.text.split(/\r?\n/);
    return targets
      .flatMap(({ logicalId }) => list(toPropertyPath(logicalId, 'ContainerDefinitions')))
      .flatMap((container) => list([...container, 'Environment']))
      .filter((variable) => isConverted(template, lines, [...variable, 'Value']))
      .map((variable) => {
        const name = String(getAtPath(template.body, [...variable, 'Name']));
        return {
          path: [...variable, 'Value'],
          key: name,
          title: `YAML reads the value of ${name} as a number, so the container gets other text`,
          hint: 'Put the value in quotes.',
        };
      });
  },
};

/** Hexadecimal, octal, binary and sexagesimal numbers, and those with separators. */
const NOTATION = /^Value["']?\s*:\s*([-+]?(0x[\da-fA-F_]+|0b?[\d_]+|\d+([_:]\d+)+))\s*([,}#]|$)/;

function isConverted({ body, locate }: Template, lines: readonly string[], path: Path): boolean {
  const { line, column } = locate(path);
  const written = NOTATION.exec(lines[line - 1]?.slice(column - 1) ?? '')?.[1];
  return written !== undefined && String(getAtPath(body, path)) !== written;
}
