// The account and Region of a stack. ARNs in its parameters are valid only in their own.

import { DEFAULT_REGION, memoize, memoizeWeakly } from '../../base/common/index.ts';
import type { NamedValues, ParsedStack, ProjectStack } from './model.ts';

type Place = Pick<ProjectStack, 'account' | 'region'>;

const REGION = /^[a-z]{2}(-[a-z]+)+-\d$/;
const REGION_IN_TEXT = /\b[a-z]{2}(-gov)?-(central|(north|south)?(east|west)|north|south)-\d/g;
const ZONE = /^([a-z]{2}(?:-[a-z]+)+-\d)[a-z]$/;
/** Resources that a stack can use only in its own account, and apart from roles in its Region. */
const LOCAL_ARN =
  /^arn:aws[\w-]*:(?:acm|ecs|elasticloadbalancing|iam|logs|secretsmanager|servicediscovery|ssm):([\w-]*):(\d{12}):/;

/** Uses the account and Region that all ARNs and Availability Zones of the values agree on. */
export function inferPlace(values: NamedValues, configuredRegion: string | undefined): Place {
  const parts = Object.values(values).flatMap((value) => value.split(/\s*,\s*/));
  const matches = parts.map((part) => LOCAL_ARN.exec(part) ?? ZONE.exec(part));
  const regions = matches.map((match) => match?.[1]);
  // CloudFront's certificates are in us-east-1 wherever the stack is.
  const region = REGION.test(configuredRegion ?? '')
    ? configuredRegion
    : (getOnly(regions) ?? getOnly(regions.filter((name) => name !== 'us-east-1')));
  return toPlace(getOnly(matches.map((match) => match?.[2])), region);
}

/** Returns the Region of an Amazon ECR image, if the texts name no other Region. */
function inferImageRegion(texts: readonly string[]): string | undefined {
  const text = texts.join('\n');
  if (!text.includes('.dkr.ecr.')) return undefined;
  const region = getOnly(text.match(REGION_IN_TEXT) ?? []);
  return region !== DEFAULT_REGION && text.includes(`.dkr.ecr.${region}.`) ? region : undefined;
}

/** An editor checks the same templates after each edit. */
const formatBody = memoizeWeakly((body: object): string => JSON.stringify(body));

/** Gives a stack without an account or Region those of the stacks that it is linked with. */
export function sharePlaces(
  stacks: readonly ProjectStack[],
  parsed: readonly ParsedStack[],
): ProjectStack[] {
  const readInputs = ({ template: path }: ProjectStack) =>
    parsed
      .filter(({ stack }) => stack.template === path)
      .map(({ template, parameters }) => formatBody(template.body) + JSON.stringify(parameters))
      .join();
  const groups = new Map(stacks.map((stack) => [stack.name, [stack]]));
  for (const { name, dependsOn = [] } of stacks) {
    const merged = [...new Set([name, ...dependsOn].flatMap((member) => groups.get(member) ?? []))];
    for (const member of merged) groups.set(member.name, merged);
  }
  const getPlace = memoize((group: readonly ProjectStack[]) => {
    const accounts = group.map(({ account }) => account);
    const regions = group.flatMap(({ region }) => region ?? []);
    const region = regions.length > 0 ? getOnly(regions) : inferImageRegion(group.map(readInputs));
    return toPlace(getOnly(accounts), region);
  });
  return stacks.map((stack) => ({ ...getPlace(groups.get(stack.name) ?? []), ...stack }));
}

function toPlace(account: string | undefined, region: string | undefined): Place {
  return { ...(account && { account }), ...(region && { region }) };
}

function getOnly(values: readonly (string | undefined)[]): string | undefined {
  const distinct = new Set(values.filter(Boolean));
  return distinct.size === 1 ? [...distinct][0] : undefined;
}
