// An app can ignore the requested environment, and an existing assembly can be that of any stage.

import { UserError } from '../../../base/common/index.ts';
import { namesEnvironment } from '../../../input/discovery/index.ts';
import { EMPTY, type LocatedApp, type OpenedPart } from './opened-part.ts';
import { reportUnsynthesized } from './unchecked.ts';

/** Words such as `test` and `demo` also occur in the names of production stacks. */
const STAGES = ['prod', 'staging', 'uat', 'qa', 'dev'];

/** Replaces the stacks of an app with an error if all their names show another stage. */
export function rejectOtherStage(
  opened: OpenedPart,
  { isBase, stage, context, variables, stacks }: LocatedApp,
  environment: string | undefined,
): OpenedPart {
  const wanted = STAGES.find((one) => namesEnvironment(environment ?? '', one));
  const isSelected = (stage && !stage.isRequested) || context || variables || stacks;
  const [first] = opened.groups;
  if (isBase || isSelected || !wanted || !first || opened.hasFailed) return opened;
  const names = opened.groups.flatMap((group) => group.stacks.map(({ stackName }) => stackName));
  // A construct is often just called Stage.
  const shows = (name: string, one: string) => namesEnvironment(name.replace(/stage/gi, '-'), one);
  const other = STAGES.find((one) => names.every((name) => shows(name, one)));
  if (other === undefined || names.some((name) => namesEnvironment(name, wanted))) return opened;
  const message = `The stacks of the CDK app, such as ${names[0]}, are for ${other} and not for ${environment}`;
  const hint = `Set the "context", "variables" or "stacks" of the app for ${environment} in overcast-cfn.yml. With --no-synth, synthesize that stage first.`;
  const { origin } = first;
  const result = reportUnsynthesized(new UserError('InvalidAssembly', message, { hint }), origin);
  return { ...EMPTY, unchecked: [{ origin, result }] };
}
