/** What a pasted text says about its subject. A name is undefined unless the text has exactly one. */
export interface PastedNames {
  readonly region: string | undefined;
  readonly stack: string | undefined;
  /** That of the ARNs of its roles, services and stacks. */
  readonly account: string | undefined;
  readonly role: string | undefined;
  readonly cluster: string | undefined;
  readonly service: string | undefined;
  readonly task: string | undefined;
  readonly appRunnerArn: string | undefined;
  /** The value of a `LogicalResourceId` member. */
  readonly logicalId: string | undefined;
  readonly failedResource: string | undefined;
  /** The logical IDs of all resources that the messages say have failed. */
  readonly failedResources: readonly string[];
  /** The only exit code of a container. It is 0 only if no container has another. */
  readonly exitCode: number | undefined;
  readonly operation: 'CREATE' | 'UPDATE';
  readonly isAboutEcs: boolean;
}

/** A shell and a CI job also report exit codes, as in "completed with exit code 1". */
const EXIT_CODE =
  /(?:\b[Ee]xitCode["']?:|\bExit [Cc]ode:?|(?:task exited\W{1,4}|[Cc]ontainer \S{0,80} ?exited )(?:with )?(?:exit )?code:?)\s{1,4}(0|[1-9]\d{0,2})\b/g;
const FAILED_RESOURCES =
  /failed to (?:create|update): \[(\w[\w, ]{0,2000})\]|validation failed for resource (\w+)/g;

export function findNames(text: string): PastedNames {
  const find = (pattern: RegExp) => {
    const values = new Set<string | undefined>();
    for (const match of text.matchAll(pattern)) {
      if (values.add(match.findLast(Boolean)).size > 1) return undefined;
    }
    return [...values][0];
  };
  // An input of a CI step, a variable or a JSON member counts only if no ARN or message has the name.
  const findSetting = (key: string, value = String.raw`\w[\w-]*`) =>
    find(
      new RegExp(
        String.raw`(?:^|[\s"'])(?:${key})["']? {0,20}[:=] {0,4}["']?(${value})(?=["']|,?$)`,
        'gm',
      ),
    );
  const exitCodes = [...text.matchAll(EXIT_CODE)].map(([, code]) => Number(code));
  const [exitCode, otherCode] = new Set(
    exitCodes.some(Boolean) ? exitCodes.filter(Boolean) : exitCodes,
  );
  return {
    region:
      find(
        /arn:aws[\w-]{0,8}:(?:ecs|cloudformation|apprunner|elasticloadbalancing):([a-z\d-]+):|--region[ =]([a-z]{2}-[a-z-]+\d)/g,
      ) ?? findSetting('AWS_(?:DEFAULT_)?REGION|aws-region', String.raw`[a-z]{2}-[a-z-]+\d`),
    stack:
      find(
        /:stack\/([A-Za-z][\w-]*)\/|(?:stack named|--stack-name|infrastructure (?:changes )?for stack) ([A-Za-z][\w-]*)/g,
      ) ?? findSetting('StackName|stack[-_]name|STACK_NAME'),
    account: find(/arn:aws[\w-]{0,8}:(?:sts|iam|ecs|cloudformation):[a-z\d-]{0,30}:(\d{12}):/g),
    role: find(/:(?:assumed-)?role\/([\w+=,.@-]{1,64})/g),
    cluster:
      find(
        /:(?:service|task)\/(\w[\w-]*)\/|:cluster\/(\w[\w-]*)|--cluster[ =](\w[\w-]*)(?![\w:-])/g,
      ) ?? findSetting('cluster(?:Name|[-_]name)?|(?:ECS_)?CLUSTER(?:_NAME)?'),
    service:
      find(
        /:ecs:[\w:-]{1,40}:service\/(?:[\w-]+\/)?(\w[\w-]*)(?![\w/-])|\(service (\w[\w-]*)\)|\bservice (\w[\w-]*) (?:has (?:started|stopped|reached)|is unable|was unable|deployment failed)|--service(?:s|-name)?[ =](\w[\w-]*)(?![\w:-])|ECS [Ss]ervice \((\w[\w-]*)\)/g,
      ) ?? findSetting('service(?:Name|[-_]name)?|ECS_SERVICE(?:_NAME)?|SERVICE_NAME'),
    task: find(/:task\/(?:[\w-]+\/)?([\da-f]{32})\b/g),
    appRunnerArn: find(/arn:aws:apprunner:[\w:-]{1,40}:service\/[\w-]+\/[\da-f]{32}/g),
    logicalId: findSetting('LogicalResourceId'),
    failedResource: find(/failed to (?:create|update|delete): \[(\w+)\]/g),
    failedResources: [
      ...new Set(
        [...text.matchAll(FAILED_RESOURCES)].flatMap(
          (match) => match.findLast(Boolean)?.split(/, ?/) ?? [],
        ),
      ),
    ],
    exitCode: otherCode === undefined ? exitCode : undefined,
    operation: /UPDATE_(?:ROLLBACK|FAILED|IN_)|\[update |failed to update/.test(text)
      ? 'UPDATE'
      : 'CREATE',
    isAboutEcs:
      /\bECS\b|ContainerError|:ecs:|[sS]ervicesStable|\(service |amazon-ecs|tfSTABLE|steady state|[_/]ecs[_/]|\baws ecs |"(?:runningCount|rolloutState|taskDefinition)"/.test(
        text,
      ),
  };
}

const TERMS =
  /arn:aws[\w-]{0,8}:(?:ecs|cloudformation):[\w:/-]{1,255}|\bAWS::(?:ECS|CloudFormation)::\w{1,40}|\baws(?::ecs[:/]|_ecs_)[\w:]{1,40}|\b(?:ResourceStatus|StackStatus|LogicalResourceId|rolloutState|stoppedReason|stopCode|(?:running|pending|desired)Count|(?:task|taskDefinition|containerInstance)Arn|TaskFailedToStart|EssentialContainerExited|DEPROVISIONING|REVIEW_IN_PROGRESS)\b/g;

/** Lists the distinct ARNs, resource types, statuses and API fields of ECS and CloudFormation. */
export function listTerms(text: string): readonly string[] {
  return [...new Set(text.match(TERMS))];
}
