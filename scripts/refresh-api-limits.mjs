// Regenerates data/api-limits.json: the limits of the API models in the PyPI package botocore that
// can be wider than those of the resource schemas. Requires pip and unzip.
// Usage: node scripts/refresh-api-limits.mjs [--version <version>] [--accept]
import { readFileSync } from 'node:fs';
import { brotliDecompressSync, gunzipSync } from 'node:zlib';
import {
  downloadWheel,
  isPortablePattern,
  openDataFile,
  parseRefreshArgs,
  updateDataFile,
  withTempDirectory,
} from './refresh-data.mjs';

/** The services whose model has another name than their resource types. */
const MODELS = {
  certificatemanager: 'acm',
  cognito: 'cognitoidp',
  elasticloadbalancingv2: 'elbv2',
  kinesisfirehose: 'firehose',
  msk: 'kafka',
  opensearchservice: 'opensearch',
};
const BOUNDS = { string: ['minLength', 'maxLength'], list: ['minItems', 'maxItems'] };
const DEPTH_MAX = 4;
/** Such a pattern states no rule of its own. */
const ANY_TEXT = /^\(?(\.|\[\\s\\S\]|\[\\S\\s\])[*+]\)?(\\S\.\*)?$/;

function listWiderLimits(schema, shape) {
  const [min, max] = BOUNDS[shape.type] ?? ['minimum', 'maximum'];
  const [ours, theirs] = [schema.pattern, shape.pattern].map((text) =>
    text?.replace(/^\^|\$$/g, ''),
  );
  const simplify = (text) => text.replace(/\\(?=\W)/g, '').replace(/(\{\d+,\d*\}|[*+])$/, '');
  const differs = ours && theirs && simplify(ours) !== simplify(theirs);
  return {
    ...(shape.min < schema[min] && { [min]: shape.min }),
    ...(shape.max > schema[max] && { [max]: shape.max }),
    ...(differs && !ANY_TEXT.test(theirs) && isPortablePattern(theirs) && { pattern: theirs }),
  };
}

/** Walks a type's schema beside the request that creates the resource. */
function compareType({ typeName, schema: root }, { operations, shapes }) {
  const resource = typeName.split('::')[2];
  const operation = ['Create', 'Put', 'Register']
    .map((verb) => operations[verb + resource])
    .find(Boolean);
  const limits = {};
  const visit = (given, shape, path) => {
    const schema = root.definitions?.[given?.$ref?.split('/').at(-1)] ?? given;
    if (!schema || !shape || path.length > DEPTH_MAX) return;
    const wider = listWiderLimits(schema, shape);
    if (Object.keys(wider).length > 0)
      limits[path.join('.')] = { ...limits[path.join('.')], ...wider };
    visit(schema.items, shapes[shape.member?.shape], path);
    for (const [name, property] of Object.entries(schema.properties ?? {})) {
      const member = Object.keys(shape.members ?? {}).find(
        (key) => key.toLowerCase() === name.toLowerCase(),
      );
      if (member) visit(property, shapes[shape.members[member].shape], [...path, name]);
    }
  };
  visit(root, shapes[operation?.input?.shape], []);
  return Object.keys(limits).length > 0 ? [[typeName, limits]] : [];
}

const { version, accept } = parseRefreshArgs();
const types = JSON.parse(
  brotliDecompressSync(readFileSync(new URL('../data/schema-snapshot.json.br', import.meta.url))),
);
withTempDirectory((directory) => {
  const wheel = downloadWheel('botocore', version, directory);
  const files = wheel
    .list()
    .filter((name) => name.endsWith('/service-2.json.gz'))
    .sort();
  const latest = new Map(files.map((name) => [name.split('/')[2].replaceAll('-', ''), name]));
  const entries = [...latest].flatMap(([service, name]) => {
    const own = types.filter(({ typeName }) => {
      const prefix = typeName.split('::')[1].toLowerCase();
      return (MODELS[prefix] ?? prefix) === service;
    });
    const model = own.length > 0 && JSON.parse(gunzipSync(wheel.read(name)));
    return own.flatMap((type) => compareType(type, model));
  });
  updateDataFile(
    openDataFile('api-limits.json'),
    wheel.source,
    Object.fromEntries(entries),
    accept,
  );
});
