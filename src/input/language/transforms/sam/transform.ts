import {
  isObject,
  type JsonObject,
  type JsonValue,
  setMember,
  toObject,
} from '../../../../base/common/index.ts';
import type { Template } from '../../../template/index.ts';
import { didYouMean, toTemplateError, toUnsupportedError } from '../../errors.ts';
import { descend, type LinkedPath } from '../../linked-path.ts';
import { GET_PROCESSED_HINT, SERVERLESS } from '../declarations.ts';
import { createTransformError } from '../failure.ts';
import { replaceTemplateBody } from '../origins.ts';
import type { TransformContext } from '../static-evaluator.ts';
import { expandApi, expandHttpApi } from './api.ts';
import { expandApplication } from './application.ts';
import { packageOrdinaryResource } from './artifacts.ts';
import { expandCapacityProvider } from './capacity-provider.ts';
import { expandConnector } from './connector.ts';
import { getSamData, lookUp } from './data.ts';
import { type Expansion, SamError, type SamNode, validateProperties } from './expansion.ts';
import { expandFunction } from './function.ts';
import { addDeploymentGroups } from './function-alias.ts';
import { applyGlobals, validateGlobals } from './globals.ts';
import { expandGraphQlApi } from './graphql-api.ts';
import { evaluateStaticProperties } from './input.ts';
import { expandLayerVersion } from './layer-version.ts';
import { renameReferences } from './references.ts';
import { expandSimpleTable } from './simple-table.ts';
import { expandStateMachine } from './state-machine.ts';
import { isSet, omit, toText } from './values.ts';
import { expandWebSocketApi } from './websocket-api.ts';

const PREFIX = 'AWS::Serverless::';

/** In order: events add routes to APIs, and connectors refer to generated resources. */
const EXPANDERS: Readonly<Record<string, (node: SamNode) => void>> = {
  Function: expandFunction,
  StateMachine: expandStateMachine,
  Api: expandApi,
  HttpApi: expandHttpApi,
  WebSocketApi: expandWebSocketApi,
  GraphQLApi: expandGraphQlApi,
  SimpleTable: expandSimpleTable,
  LayerVersion: expandLayerVersion,
  Application: expandApplication,
  CapacityProvider: expandCapacityProvider,
  Connector: expandConnector,
};

/**
 * Replaces SAM resources and Globals with the resources that AWS generates (CloudFormation rule
 * F43). Each generated resource is located at its SAM resource or event.
 *
 * @param isExtended - whether AWS::LanguageExtensions ran before
 * @throws UserError (ValidationError) for invalid SAM, or (NotAvailable) for an unsupported type
 */
export function applyServerless(
  source: Template,
  context: TransformContext,
  isExtended: boolean,
): Template {
  // The JSON round trip separates nodes that YAML aliases share.
  const template: Template = { ...source, body: JSON.parse(JSON.stringify(source.body)) };
  const { Globals: globals, ...sections } = template.body;
  const paths = new WeakMap<object, LinkedPath>();
  indexPaths(template.body, undefined, paths);
  if (isExtended) evaluateStaticProperties(template, context);
  const expansion: Expansion = {
    template,
    context,
    origins: new WeakMap(),
    nodes: new Map(),
    resources: {},
    conditions: toObject(sections['Conditions']),
    renamed: new Map(),
    routes: new Map(),
    unchecked: new Map(),
  };
  const errors: SamError[] = [];
  const attempt = (action: () => void) => {
    try {
      action();
    } catch (error) {
      if (!(error instanceof SamError)) throw error;
      errors.push(error);
    }
  };
  attempt(() => validateGlobals(globals));
  if (errors.length === 0) attempt(() => readResources(expansion));
  for (const [type, expand] of errors.length === 0 ? Object.entries(EXPANDERS) : []) {
    if (type === 'Connector' && errors.length > 0) break; // Its ends may be missing.
    for (const node of [...expansion.nodes.values()].filter((each) => each.type === type)) {
      attempt(() => {
        validateProperties(node, getSamData().properties[type] ?? {}, PREFIX + type);
        expand(node);
      });
    }
  }
  if (errors.length === 0) attempt(() => addDeploymentGroups(expansion));
  const [first] = errors;
  if (first !== undefined) {
    const message = `Invalid Serverless Application Specification document. Number of errors found: ${errors.length}. ${errors.map((error) => error.message).join(' ')}`;
    throw createTransformError(SERVERLESS, { template, at: first.at }, message, first.hint);
  }
  const body: JsonObject = {
    ...sections,
    ...(isSet(expansion.conditions) && { Conditions: expansion.conditions }),
    ...(isObject(sections['Resources']) && { Resources: expansion.resources }),
  };
  renameReferences(expansion, body);
  locateMovedNodes(expansion, expansion.resources, paths);
  for (const [detail, ids] of expansion.unchecked)
    context.report.assumptions.push(`${[...ids].join(', ')}: there is no fault in ${detail}`);
  return replaceTemplateBody(source, body, expansion.origins);
}

/** Sorts resources into SAM nodes and ordinary resources. */
function readResources(expansion: Expansion): void {
  const { template, nodes, resources } = expansion;
  const createNode = (
    id: string,
    type: string,
    declaration: JsonObject,
    at: LinkedPath,
  ): SamNode => {
    const properties = applyGlobals(expansion, type, declaration, at);
    const errorPrefix = `Resource with id [${id}] is invalid.`;
    return { expansion, id, type, at, properties, declaration, errorPrefix };
  };
  for (const [id, resource] of Object.entries(toObject(template.body['Resources']))) {
    const at = descend(undefined, 'Resources', id);
    const declaration = toObject(resource);
    const typeName = toText(declaration['Type']);
    if (typeName.startsWith(PREFIX)) {
      nodes.set(
        id,
        createNode(id, readType(template, typeName, descend(at, 'Type')), declaration, at),
      );
    } else {
      setMember(resources, id, resource);
      packageOrdinaryResource(createNode(id, typeName, declaration, at));
    }
    for (const [name, embedded] of Object.entries(toObject(declaration['Connectors']))) {
      const { Properties: given } = toObject(embedded);
      const Source = { Id: id, ...toObject(toObject(given)['SourceReference']) };
      const connector = {
        ...toObject(embedded),
        Properties: { ...omit(given, 'SourceReference'), Source },
      };
      nodes.set(
        id + name,
        createNode(id + name, 'Connector', connector, descend(at, 'Connectors', name)),
      );
    }
    delete declaration['Connectors'];
  }
}

function readType(template: Template, typeName: string, at: LinkedPath): string {
  const type = typeName.slice(PREFIX.length);
  if (Object.hasOwn(EXPANDERS, type)) return type;
  const names = Object.keys(EXPANDERS).map((name) => PREFIX + name);
  const hint = lookUp(getSamData().properties, type) ? '' : didYouMean(typeName, names, '');
  if (hint !== '')
    throw toTemplateError(
      template,
      `Template format error: Unrecognized resource types: [${typeName}]`,
      at,
      hint,
    );
  const message = `Resource type ${typeName} is not supported`;
  throw toUnsupportedError(
    template,
    message,
    at,
    `Deploy the processed template instead. ${GET_PROCESSED_HINT}`,
  );
}

function listChildren(value: JsonValue): readonly (readonly [string | number, JsonValue])[] {
  return Array.isArray(value) ? [...value.entries()] : Object.entries(toObject(value));
}

function indexPaths(value: JsonValue, at: LinkedPath, paths: WeakMap<object, LinkedPath>): void {
  if (typeof value !== 'object' || value === null) return;
  paths.set(value, at);
  for (const [key, child] of listChildren(value)) indexPaths(child, descend(at, key), paths);
}

/** A map or list that was moved into a generated resource keeps its location. */
function locateMovedNodes(
  expansion: Expansion,
  parent: JsonValue,
  paths: WeakMap<object, LinkedPath>,
): void {
  if (typeof parent !== 'object' || parent === null || paths.has(parent)) return;
  const { template, origins } = expansion;
  const located = new Map(origins.get(parent));
  for (const [key, child] of listChildren(parent)) {
    const at = typeof child === 'object' && child !== null ? paths.get(child) : undefined;
    if (at === undefined) locateMovedNodes(expansion, child, paths);
    else located.set(key, { template, at });
  }
  origins.set(parent, located);
}
