import {
  createScenarioError,
  defineParser,
  documented,
  durationMs,
  listOf,
  mapOf,
  mebibytes,
  oneOf,
  orEmpty,
  orNone,
  type ParsedFields,
  type ScenarioNode,
  shape,
  stringMatching,
  text,
  type ValueParser,
  wholeNumber,
} from './parsers.ts';
import {
  DEFAULT_STOP_CODE,
  type ImageBehavior,
  type ProcessBehavior,
  type PullResult,
} from './scenario.ts';

const pullAnswer = oneOf<PullResult>('ok', 'not-found', 'denied', 'timeout');
const platform = stringMatching(/^[a-z\d]+\/[a-z\d]+(\/v\d+)?$/, 'a platform', 'linux/amd64');

const answerListSchema = { type: 'array', items: pullAnswer.schema, minItems: 1 };
const pullAnswers: ValueParser<readonly [PullResult, ...PullResult[]]> = defineParser(
  { anyOf: [pullAnswer.schema, answerListSchema] },
  (node) => {
    if (!Array.isArray(node.value)) return [pullAnswer(node)];
    const [first, ...others] = listOf(pullAnswer)(node);
    if (first === undefined)
      throw createScenarioError(
        node,
        'must not be an empty list',
        'Remove the key, or set it to ok.',
      );
    return [first, ...others];
  },
);

const platformList = listOf(platform);
export const platforms = defineParser({ ...platformList.schema, minItems: 1 }, (node) => {
  const values = platformList(node);
  if (values.length > 0) return values;
  throw createScenarioError(
    node,
    'must not be an empty list',
    'Remove the key, or set it to [linux/amd64].',
  );
});

const exitCode = wholeNumber(0, 255);
const exits = shape({ after: durationMs, code: exitCode }, ['code']);
const stops = shape({ after: durationMs, code: exitCode });

const lines = listOf(text);
const output = defineParser({ anyOf: [text.schema, lines.schema] }, (node) =>
  Array.isArray(node.value) ? lines(node) : splitLines(text(node)),
);

function splitLines(value: string): readonly string[] {
  const lines = value.split('\n');
  return lines.at(-1) === '' ? lines.slice(0, -1) : lines;
}

const paths = orNone(mapOf(wholeNumber(100, 599)));
const port = wholeNumber(1, 65_535);
const healthcheck = oneOf('pass', 'fail');
const listens = shape({ port, after: durationMs });

const PROCESS = {
  exits: documented('When the process exits on its own, and its exit code.', exits),
  stops: documented('How long the process takes to exit after SIGTERM, and its exit code.', stops),
  output: documented('The log output of the process, as a string or a list of lines.', output),
  memory: documented('The peak memory usage of the process.', mebibytes),
  memory_after: documented(
    'How long the process takes to reach its peak memory usage.',
    durationMs,
  ),
  listens: documented(
    'The port that the process listens on, and the delay until it opens.',
    listens,
  ),
  needs: documented(
    'The connections that the process needs to start: names of variables that hold an endpoint, or database, cache, service or load-balancer.',
    listOf(text),
  ),
  paths: documented('HTTP status codes by request path.', paths),
  healthcheck: documented('The result of the container health check.', healthcheck),
  healthcheck_output: documented('The output of a failed container health check.', text),
};

/** The JSON Schema equivalent of the checks in `parseMemory` and `validateStops`. */
const DEPENDENCIES = {
  memory_after: ['memory'],
  stops: { properties: { exits: { required: ['after'] } } },
};

type ProcessFields = ParsedFields<typeof PROCESS>;

const processShape = shape(PROCESS);
const process = orEmpty<ProcessBehavior>(
  defineParser({ ...processShape.schema, dependencies: DEPENDENCIES }, (node) =>
    parseProcess(node, processShape(node)),
  ),
);
const processes = orNone(mapOf(process));

const imageShape = shape({
  pull: documented(
    'The result of pulling the image, or a list with one result per attempt.',
    pullAnswers,
  ),
  platforms: documented('The platforms that the image supports.', platforms),
  executables: documented('The complete list of executables in the image.', orNone(listOf(text))),
  ...PROCESS,
  commands: documented('Behavior overrides by container command.', processes),
  containers: documented('Behavior overrides by container name or Service/container.', processes),
});

/** An empty entry, such as `web:1:`, keeps all defaults. */
const behavior: ValueParser<ImageBehavior> = defineParser(
  { ...imageShape.schema, dependencies: DEPENDENCIES },
  (node) => {
    const { pull, platforms, executables, commands, containers, ...fields } = imageShape(node);
    return {
      ...(pull && { pull }),
      ...(platforms && { platforms }),
      ...(executables && { executables }),
      ...parseProcess(node, fields),
      ...(commands && { commands }),
      ...(containers && { containers }),
    };
  },
);

export const parseImageBehavior = orEmpty(behavior);

function parseProcess(node: ScenarioNode, fields: ProcessFields): ProcessBehavior {
  validateStops(node, fields);
  const memory = parseMemory(node, fields);
  const { exits, stops, listens, paths, healthcheck, healthcheck_output: checkOutput } = fields;
  const port = listens?.port;
  return {
    ...(exits && { exits: { afterMs: exits.after ?? 0, code: exits.code ?? 0 } }),
    ...(stops && { stops: { afterMs: stops.after ?? 0, code: stops.code ?? DEFAULT_STOP_CODE } }),
    output: fields.output ?? [],
    ...(memory && { memory }),
    ...(listens && { listens: { ...(port && { port }), afterMs: listens.after ?? 0 } }),
    ...(fields.needs && { needs: fields.needs }),
    ...(paths && { paths }),
    ...(healthcheck && { healthcheck }),
    ...(checkOutput !== undefined && { healthcheckOutput: checkOutput }),
  };
}

/** A process that exits immediately never receives SIGTERM. */
function validateStops(node: ScenarioNode, { exits, stops }: ProcessFields): void {
  if (exits === undefined || stops === undefined || (exits.after ?? 0) !== 0) return;
  const hint = 'Add "after" to "exits", or remove either "exits" or "stops".';
  const at = { ...node, path: [...node.path, 'stops'] };
  throw createScenarioError(at, 'has no effect because "exits" ends the process immediately', hint);
}

function parseMemory(node: ScenarioNode, fields: ProcessFields): ImageBehavior['memory'] {
  const { memory: size, memory_after: afterMs } = fields;
  if (size !== undefined) return { mebibytes: size, afterMs: afterMs ?? 0 };
  if (afterMs === undefined) return undefined;
  throw createScenarioError(
    node,
    'has "memory_after" without "memory"',
    'Set "memory" to the peak memory usage.',
  );
}
