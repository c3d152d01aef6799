// Lists what the templates of a deployment offer to the entries of a scenario.

import { isObject, type JsonObject, type JsonValue, toObject } from '../../base/common/index.ts';
import { listFrameValues, toTextOptions } from '../../input/discovery/index.ts';
import { UNKNOWN } from '../../input/images/index.ts';
import {
  isFullyExpanded,
  type StackView,
  viewStack,
  walkStack,
} from '../../input/language/index.ts';
import type { ReferenceKind } from '../../input/scenario/index.ts';
import { getNestedLocation } from '../../input/template/index.ts';
import { expandTarget } from '../targets/expand-target.ts';
import { toImageStack } from '../targets/given-images.ts';
import type { StackTarget } from '../targets/targets.ts';

export interface DeclaredName {
  readonly kind: ReferenceKind;
  /** Can contain `UNKNOWN`. */
  readonly name: string;
  /** Set for a logical ID, unless a transform determines the type. */
  readonly resource?: JsonObject;
}

export interface DeclaredNames {
  readonly names: readonly DeclaredName[];
  /** False if a macro, an included file or an unavailable nested template can add resources. */
  readonly isComplete: boolean;
}

/** The property with the path of a health check, and its default, by type. */
const HEALTH_CHECK_PATHS: { readonly [type: string]: readonly [string, string] } = {
  'AWS::ElasticLoadBalancingV2::TargetGroup': ['HealthCheckPath', '/'],
  'AWS::VpcLattice::TargetGroup': ['Path', '/'],
  'AWS::ECS::ExpressGatewayService': ['HealthCheckPath', '/ping'],
  'AWS::AppRunner::Service': ['Path', '/'],
};

/** Ignores the conditions of resources, because they can hold in another environment. */
export function listDeclaredNames(stacks: readonly StackTarget[]): DeclaredNames {
  // A value that is passed although it is not declared is an error of its own.
  const names = stacks.flatMap(({ template, parameters }) =>
    declare('parameter', Object.keys({ ...toObject(template.body['Parameters']), ...parameters })),
  );
  const views = stacks.flatMap((stack) => {
    const values = { ...toImageStack(stack).parameters, 'AWS::StackName': stack.stackName };
    const root = viewStack(expandTarget(stack), (frame) =>
      toTextOptions({ body: frame.template.body, parameters: listFrameValues(frame, values) }),
    );
    return walkStack(root, 'all');
  });
  for (const view of views) {
    const { body } = view.written;
    const includes = findValues(
      [body['Transform'] ?? [], ...findValues(body, 'Fn::Transform')],
      'Location',
    );
    names.push(...declare('artifact', toTexts(includes, view)));
    for (const { logicalId, declaration, isNested } of view.listResources('all')) {
      names.push(...listIds(logicalId, declaration, view), ...listValues(declaration, view));
      if (isNested)
        names.push({ kind: 'artifact', name: view.evaluate(getNestedLocation(declaration)).text });
    }
  }
  return { names, isComplete: views.every((view) => isFullyExpanded(view, 'all')) };
}

/** SAM names what it generates after the source resource, or with the prefix `Serverless`. */
function listIds(name: string, resource: JsonObject, { path }: StackView): readonly DeclaredName[] {
  if (String(resource['Type']).startsWith('AWS::Serverless::'))
    return declare('resource', [name, `${name}${UNKNOWN}`, `Serverless${UNKNOWN}`]);
  return [{ kind: 'resource', name, resource }, ...declare('service', [[...path, name].join('/')])];
}

function listValues(resource: JsonObject, visit: StackView): readonly DeclaredName[] {
  const { Type: type, Properties: properties } = resource;
  const isOwn = (value: JsonValue) => {
    const { Ref, 'Fn::GetAtt': attribute } = toObject(value);
    const [logicalId = ''] = String(Ref ?? attribute).split(/[.,]/);
    return visit.findResource(logicalId)?.declaration['Properties'] !== undefined;
  };
  const find = (key: string) => findValues(properties, key).flat();
  // A reference to an alarm stands for its logical ID or its AlarmName.
  const alarms = [...find('AlarmName'), ...find('AlarmNames').filter((one) => !isOwn(one))];
  const [key, fallback] = HEALTH_CHECK_PATHS[String(type)] ?? [];
  const written = key === undefined ? [] : toTexts(find(key), visit);
  const paths = fallback === undefined || written.length > 0 ? written : [fallback];
  const included = find('Fn::Transform').map(() => UNKNOWN);
  const external = find('TargetGroupArn').flatMap((one) => (isOwn(one) ? [] : UNKNOWN));
  return [
    ...declare('alarm', [...toTexts(alarms, visit).flatMap((one) => one.split(',')), ...included]),
    ...declare('path', [...paths, ...paths.map((one) => one.replace(/\?.*/, ''))]),
    ...declare('path', [...included, ...external]),
  ];
}

/** Lists the values of a key at any depth. */
function findValues(value: JsonValue | undefined, key: string): readonly JsonValue[] {
  if (Array.isArray(value)) return value.flatMap((one) => findValues(one, key));
  if (!isObject(value)) return [];
  return Object.entries(value).flatMap(([name, one]) =>
    name === key ? [one] : findValues(one, key),
  );
}

/** An empty value can stand for a default. */
function toTexts(values: readonly JsonValue[], { evaluate }: StackView): readonly string[] {
  return values.map((one) => evaluate(one).text || UNKNOWN);
}

function declare(kind: ReferenceKind, names: readonly string[]): readonly DeclaredName[] {
  return names.map((name) => ({ kind, name }));
}
