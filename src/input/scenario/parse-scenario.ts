import { isObject, type JsonObject } from '../../base/common/index.ts';
import { parseYamlDocument } from '../template/index.ts';
import { parseImageBehavior } from './parse-image.ts';
import {
  defineParser,
  documented,
  mapOf,
  normalizeEmpty,
  orEmpty,
  orNone,
  shape,
  type ValueParser,
} from './parsers.ts';
import { redactScenarioSecrets } from './redact-secrets.ts';
import type { Scenario } from './scenario.ts';
import { account, parameterValue, region } from './setting-parsers.ts';
import { WORLD_PARSERS } from './world-parsers.ts';

/**
 * Parses and validates a scenario file (YAML 1.2 core schema).
 *
 * @param file - the path to show in messages
 * @throws UserError `InvalidScenario` at the first invalid value
 */
export function parseScenario(source: string, file: string): Scenario {
  const { body, locate } = parseYamlDocument(source, file);
  const fields = scenarioShape({ value: body ?? {}, path: [], locate });
  return {
    ...(fields.account !== undefined && { account: fields.account }),
    ...(fields.region !== undefined && { region: fields.region }),
    parameters: fields.parameters ?? {},
    images: fields.images ?? {},
    world: fields.world ?? {},
    notFollowed: [],
  };
}

const anyValue = defineParser({}, () => undefined);

const parameters = orNone(mapOf(parameterValue));
const images = orNone(mapOf(parseImageBehavior));

const worldShape = orEmpty(
  shape(
    Object.fromEntries(Object.entries(WORLD_PARSERS).map(([key, parser]) => [key, orNone(parser)])),
  ),
);
const world: ValueParser<JsonObject> = defineParser(worldShape.schema, (node) => {
  worldShape(node);
  const sections = Object.entries(isObject(node.value) ? node.value : {}).map(([key, value]) => [
    key,
    normalizeEmpty(value, WORLD_PARSERS[key]?.schema ?? {}),
  ]);
  return redactScenarioSecrets(Object.fromEntries(sections));
});

const scenarioShape = shape({
  action: documented('Reserved for tools that run scenarios. Ignored by overcast-cfn.', anyValue),
  fixed: documented('Reserved for tools that run scenarios. Ignored by overcast-cfn.', anyValue),
  account: documented('The 12-digit AWS account ID, in quotes.', account),
  region,
  parameters: documented('Template parameter values.', parameters),
  images: documented('Image behavior by image reference or * pattern.', images),
  world: documented(
    'What exists outside the template. If a key is omitted, everything that the template refers to is assumed to exist.',
    world,
  ),
});

/** The source of `data/scenario.schema.json`. */
export const SCENARIO_SCHEMA: JsonObject = {
  $schema: 'http://json-schema.org/draft-07/schema#',
  title: 'overcast-cfn scenario',
  ...scenarioShape.schema,
};
