import { isDeferredValue, listEntries } from '../../../aws/resources/index.ts';
import {
  defineFailure,
  getMember,
  type JsonObject,
  type JsonValue,
  type Path,
  toArray,
} from '../../../base/common/index.ts';
import type { ResourceDefinition, RuleViolation } from '../definition.ts';
import { ANY_ARN } from '../generic/references.ts';
import { readString, rejectIf, TRUST_HINT } from '../generic/rules.ts';

interface PipelineAction {
  readonly name: string;
  readonly category: string | undefined;
  readonly provider: string | undefined;
  readonly inputs: readonly (string | undefined)[];
  readonly outputs: readonly (string | undefined)[];
  readonly at: Path;
}

/** Action providers that require an input artifact. */
const NEEDS_INPUT = /^(CodeBuild|CodeDeploy|CodeDeployToECS|ECS|ElasticBeanstalk|S3)$/;

const PIPELINE_ROLE_UNTRUSTED = defineFailure(
  'pipeline-role-untrusted',
  'CodePipeline is not authorized to perform AssumeRole on role {role}',
  { variants: /AssumeRole on role/, hint: TRUST_HINT },
);

/**
 * Source: CodePipeline user guide, "Pipeline structure reference" and "Input and output artifacts";
 * messages observed on AWS.
 */
function validatePipeline({ Stages }: JsonObject): readonly RuleViolation[] {
  const lists = toArray(Stages).map((stage) => getMember(stage, 'Actions'));
  if (lists.some((list) => !Array.isArray(list) || list.some(isDeferredValue))) return [];
  const stages = lists.map((list, index) =>
    listEntries(list).map(([position, item]) =>
      parseAction(item, ['Stages', index, 'Actions', position]),
    ),
  );
  return [
    ...rejectIf(
      (stages[0] ?? []).some(({ category }) => category !== undefined && category !== 'Source'),
      'Pipeline should start with a stage that only contains source actions',
      ['Stages', 0],
      'Put the Source actions in the first stage and all other actions in later stages.',
    ),
    ...stages.flatMap((actions, index) => {
      const produced = stages
        .slice(0, index + 1)
        .flatMap((item) => item.flatMap(({ outputs }) => outputs));
      return actions.flatMap((action) => validateInputs(action, produced));
    }),
  ];
}

function validateInputs(
  { name, category, provider, inputs, at }: PipelineAction,
  produced: readonly (string | undefined)[],
): readonly RuleViolation[] {
  // An output with an unresolved name could match any input.
  const undeclared = produced.includes(undefined)
    ? undefined
    : inputs.find((item) => item !== undefined && !produced.includes(item));
  const needsInput = category !== 'Source' && NEEDS_INPUT.test(provider ?? '');
  const known = produced.join(', ');
  const path = [...at, 'InputArtifacts'];
  return [
    ...rejectIf(
      needsInput && inputs.length === 0,
      `Action ${name} declares 0 input artifacts which is less than the minimum count (1)`,
      path,
      `Add an input artifact. Available artifacts: ${known}.`,
    ),
    ...rejectIf(
      undeclared !== undefined,
      `Input Artifact Bundle ${undeclared} in action ${name} is not declared as Output Artifact in any of the preceding actions`,
      path,
      `Use an output artifact of an earlier action: ${known}.`,
    ),
  ];
}

function parseAction(action: JsonValue, at: Path): PipelineAction {
  const [category, provider] = ['Category', 'Provider'].map((name) =>
    readString(getMember(action, 'ActionTypeId'), name),
  );
  const [inputs = [], outputs = []] = ['InputArtifacts', 'OutputArtifacts'].map((name) =>
    toArray(getMember(action, name)).map((item) => readString(item, 'Name')),
  );
  return { name: readString(action, 'Name') ?? '', category, provider, inputs, outputs, at };
}

export const codepipelinePipeline: ResourceDefinition = {
  type: 'AWS::CodePipeline::Pipeline',
  requestRules: [validatePipeline],
  references: { RoleArn: ANY_ARN },
  serviceRole: {
    paths: ['RoleArn'],
    service: 'codepipeline',
    failure: (role) => PIPELINE_ROLE_UNTRUSTED.create({ role }),
  },
  failures: [PIPELINE_ROLE_UNTRUSTED],
};
