// Reads the CloudFormation actions of the pipelines in a template.

import {
  getAtPath,
  isObject,
  type JsonObject,
  type JsonValue,
  toObject,
} from '../../../../base/common/index.ts';
import { createPartialEvaluator, toUnknownText } from '../../../language/index.ts';
import { readTemplateBody } from '../../images/containers.ts';
import { createTextEvaluator } from '../../images/template-text.ts';
import type { Shell } from '../shell-state.ts';
import { createLineFinder, parseYaml, toText } from '../sources.ts';
import { OTHER } from '../values.ts';
import { declareStack, type Entry, markOutput } from './entries.ts';

const VARIABLE = /#\{([\w@-]+)\.([\w@-]+)\}/g;

/** Lists one entry for each stage. */
export function listPipelineStages(file: string, text: string): readonly Entry[] {
  const body = readTemplateBody(text, file) ?? {};
  // The defaults of the pipeline's own parameters can identify a file, but are not passed as values.
  const withDefaults = createTextEvaluator({ body, parameters: {} });
  const literals = createPartialEvaluator(body, { resolve: () => toUnknownText() });
  const toName = (value: JsonValue | undefined) =>
    withDefaults.evaluate(value).text.replace(VARIABLE, OTHER);
  const toPath = (value: JsonValue | undefined) => toName(value).replace(/^.*?::/, '');
  const findLine = createLineFinder(text);
  const stages = Object.values(toObject(body['Resources'])).flatMap((resource) =>
    listPossible(getAtPath(resource, ['Properties', 'Stages'])),
  );
  const listActions = (stage: JsonObject) =>
    listPossible(stage['Actions'])
      .filter((one) => getAtPath(one, ['ActionTypeId', 'Provider']) === 'CloudFormation')
      .toSorted((a, b) => (Number(a['RunOrder']) || 1) - (Number(b['RunOrder']) || 1));
  const actions = stages.flatMap(listActions);
  const toStackName = (action: JsonObject) =>
    toName(getAtPath(action, ['Configuration', 'StackName']));
  const toValue = (value: JsonValue, shell: Shell): string => {
    const mark = ([provider, other]: readonly JsonObject[], output: string) =>
      provider && !other ? markOutput(shell, toStackName(provider), output) : OTHER;
    const [artifact, , key] = [toObject(value)['Fn::GetParam']].flat();
    const writesIt = (one: JsonObject) =>
      listPossible(one['OutputArtifacts']).some(({ Name }) => Name === artifact);
    if (key !== undefined) return mark(actions.filter(writesIt), toText(key));
    return toText(value).replace(VARIABLE, (_, namespace: string, output: string) =>
      mark(
        actions.filter(({ Namespace }) => Namespace === namespace),
        output,
      ),
    );
  };
  const readAction = (action: JsonObject, shell: Shell): void => {
    const { ActionMode, TemplatePath, TemplateConfiguration, ParameterOverrides } = toObject(
      action['Configuration'],
    );
    if (TemplatePath === undefined) return;
    shell.source = { file, line: findLine('TemplatePath') };
    if (/^(DELETE_ONLY|CHANGE_SET_EXECUTE)$/.test(toName(ActionMode))) return;
    const json = literals
      .evaluate(ParameterOverrides || '{}')
      .text.replace(/\{\{resolve:[^}]*\}\}/g, OTHER)
      .trim();
    const overrides = json.startsWith('{') ? parseYaml(json) : undefined;
    declareStack(shell, {
      template: toPath(TemplatePath),
      name: toStackName(action),
      region: toText(action['Region']),
      parametersFile: TemplateConfiguration ? toPath(TemplateConfiguration) : undefined,
      values:
        overrides && Object.entries(overrides).map(([name, one]) => [name, toValue(one, shell)]),
    });
  };
  return stages.map((stage) => [
    toName(stage['Name']),
    (shell) => {
      for (const action of listActions(stage)) readAction(action, shell);
    },
  ]);
}

/** Lists the items of a list, with both branches of each `Fn::If`. */
function listPossible(value: JsonValue | undefined): readonly JsonObject[] {
  if (Array.isArray(value)) return value.flatMap(listPossible);
  if (!isObject(value)) return [];
  return value['Fn::If'] === undefined ? [value] : listPossible(value['Fn::If']);
}
