import type { Stack } from '../../../cloudformation/engine/index.ts';
import type { Names } from './subject.ts';

/** The CDK gives these IDs to the resources inside a construct, so users rarely know them. */
const INNER_IDS = /(?<=.\/[^/]+)(?:\/(?:Resource|Default|Service))+$/;
const NESTED_STACK_IDS = /\.NestedStack\/[^/]+\.NestedStackResource$/;

/** The names of a stack. Its first path is its logical IDs below the root stack. */
export function nameStack(stacks: readonly Stack[], stack: Stack): Names {
  const { stackName, stackId, parentId, model } = stack;
  const parent = stacks.find((one) => one.stackId === parentId);
  const holder = Object.values(parent?.resources ?? {}).find((one) => one.physicalId === stackId);
  if (parent !== undefined && holder !== undefined) {
    const { names, paths } = nameResource(stacks, parent, holder.logicalId);
    const trimmed = paths.map((path) => path.replace(NESTED_STACK_IDS, ''));
    return { names: [stackName, stackId, ...names], paths: [...trimmed, ...paths] };
  }
  const { constructPath } = Object.values(model.resources).find((one) => one.constructPath) ?? {};
  const paths = constructPath ? [splitConstructPath(stackName, constructPath)[0]] : [];
  return { names: [stackName, stackId], paths: [stackName, ...paths] };
}

export function nameResource(
  stacks: readonly Stack[],
  stack: Stack,
  logicalId: string,
  constructPath = findConstructPath(stack, logicalId),
): Names & { readonly label: string; readonly fullName: string } {
  const [stackPath = stack.stackName] = nameStack(stacks, stack).paths;
  const [rootName = '', ...nested] = stackPath.split('/');
  const logicalPath = `${stackPath}/${logicalId}`;
  const short = constructPath?.replace(INNER_IDS, '');
  const [, inner] = short === undefined ? [] : splitConstructPath(rootName, short);
  const label = inner || [...nested, logicalId].join('/');
  const fullName = `${rootName}/${label}`;
  const paths = [logicalPath, `${stack.stackName}/${logicalId}`, fullName, short, constructPath];
  return {
    label,
    fullName,
    names: [logicalId, [...nested, logicalId].join('.')],
    paths: [...new Set(paths.filter((path) => path !== undefined))],
  };
}

function findConstructPath({ model }: Stack, logicalId: string): string | undefined {
  return Object.values(model.resources).find((one) => one.logicalId === logicalId)?.constructPath;
}

/** The name of a stack in a stage joins the steps of its path. */
function splitConstructPath(stackName: string, path: string): [stack: string, inner: string] {
  const steps = path.split('/');
  const depth = 1 + steps.findIndex((_, at) => steps.slice(0, at + 1).join('-') === stackName) || 1;
  return [steps.slice(0, depth).join('/'), steps.slice(depth).join('/')];
}
