import type { PreconditionFailure } from '../events/index.ts';
import type { CauseMessage, Message } from './message.ts';

export type StartErrorKind = Exclude<PreconditionFailure['kind'], 'capacity'>;

/** AWS's wording for each kind of start error (ECS rules, section 6F). */
export const START_ERROR_PATTERNS: readonly (readonly [RegExp, StartErrorKind])[] = [
  [
    /is not authorized to perform: \w+:\w|Access to KMS is not allowed|unable to assume the /,
    'permission',
  ],
  [
    /i\/o timeout|There is a conn|connection issue|Check your (task )?network conf|request canceled while waiting|deadline exceeded|send request failed|dial tcp|TLS handshake timeout|connect: (connection (refused|timed out)|network is unreachable|no route to host)|no such host/,
    'network',
  ],
  [
    /specified (log group|secret)|log (group|stream): ResourceNotFound|secrets manager: ResourceNotFound|invalid (ssm )?parameters: |did not contain json key/i,
    'missing',
  ],
];
export const DENIED = /AccessDenied|is not authorized/;

interface StartError extends CauseMessage {
  /** Set if the hint lists causes among which only the files can choose. */
  readonly hasSeveralCauses?: true;
  readonly kind: StartErrorKind;
  readonly property: string;
}

/** Start errors that need no more than a title, advice and the task definition's property. */
export const START_ERRORS: readonly StartError[] = [
  {
    pattern:
      /mount target timed out|EFS utils.{0,1000}(timed out|timeout after|deadline exceeded)/s,
    kind: 'network',
    title: 'The task cannot reach its EFS file system',
    hint: "Allow TCP 2049 from the tasks' security group in the mount targets' security group.",
    property: 'Volumes',
  },
  {
    pattern: /access denied by server/,
    kind: 'permission',
    title: 'EFS denies the task access to its file system',
    hint: 'Allow elasticfilesystem:ClientMount in the file system policy or the task role, and enable TransitEncryption if the policy requires it.',
    property: 'Volumes',
  },
  {
    pattern: /EFS utils.*Failed to resolve/s,
    kind: 'missing',
    title: 'The task cannot resolve the name of its EFS file system',
    hint: "This has several causes: the VPC lacks DNS hostnames or DNS resolution, the task's Availability Zone lacks a mount target, the mount target was not ready yet, or the file system ID is wrong.",
    hasSeveralCauses: true,
    property: 'Volumes',
  },
  {
    pattern: /EFS utils.*No such file or directory/s,
    kind: 'missing',
    title: "The volume's directory does not exist in the EFS file system",
    hint: 'Correct RootDirectory, or use an access point with CreationInfo.',
    property: 'Volumes',
  },
  {
    pattern: /NoSuchBucket|NoSuchKey/,
    kind: 'missing',
    title: 'An S3 file that the task needs does not exist',
    hint: 'Upload the environment or FireLens file, or correct its ARN.',
    property: 'ContainerDefinitions',
  },
  {
    pattern: /KMS\.?(Disabled|InvalidState)Exception|DecryptionFailure/,
    kind: 'missing',
    title: 'A KMS key that the task needs is disabled or unavailable',
    hint: 'Enable the key, or encrypt the value with another key.',
    property: 'ContainerDefinitions',
  },
  {
    pattern: /dial tcp (localhost|127\.)\S* connect: connection refused/,
    kind: 'missing',
    title: 'The task cannot use a registry on localhost',
    hint: 'Push the image to a registry that tasks can reach, such as Amazon ECR.',
    property: 'ContainerDefinitions',
  },
  {
    pattern: /failed to normalize image reference|invalid reference format/,
    kind: 'missing',
    title: 'A container has an invalid image reference',
    hint: 'Specify Image as repository:tag, without a scheme or spaces.',
    property: 'ContainerDefinitions',
  },
  {
    pattern: /at 'logGroupName' failed to satisfy/,
    kind: 'missing',
    title: 'The name of the log group is not valid',
    hint: 'Specify the log group name with !Ref. The Arn attribute is not accepted.',
    property: 'ContainerDefinitions',
  },
  {
    pattern: /value for staging label/,
    kind: 'missing',
    title: 'A secret that the task needs has no value',
    hint: 'Store a value in the secret now, and ECS will use it on the next attempt.',
    property: 'ContainerDefinitions',
  },
  {
    pattern: /secret because it was marked for deletion/,
    kind: 'missing',
    title: 'A secret that the task needs is scheduled for deletion',
    hint: 'Refer to another secret, or restore this one with "aws secretsmanager restore-secret --secret-id <secret>".',
    property: 'ContainerDefinitions',
  },
  {
    pattern: /(from asm|secrets manager).{0,1000}invalid character '/is,
    kind: 'missing',
    title: 'The value of a secret that the task needs is not JSON',
    hint: 'Store a JSON object in the secret. To pass the whole value to a container, remove the JSON key from ValueFrom.',
    property: 'ContainerDefinitions',
  },
  {
    pattern: /unexpected ARN format/,
    kind: 'missing',
    title: 'The reference to a secret is not valid',
    hint: "Use the secret's ARN alone, or append :json-key:version-stage:version-id with all three colons, such as :password::.",
    property: 'ContainerDefinitions',
  },
  {
    pattern: /Cloudwatch log \w+: Missing(Endpoint|Region)/i,
    kind: 'missing',
    title: 'The log configuration has no valid Region',
    hint: 'Set awslogs-region to the code of the Region that has the log group.',
    property: 'ContainerDefinitions',
  },
];
export const NOT_AUTHORIZED =
  /is not authorized to perform: ([\w:]+)(\.{3}|…)?(?: on resource: "?([^\s"]+)"? because no identity-based)?/;
/** Denials that no grant to the role overcomes. */
export const OTHER_POLICY =
  /with an explicit deny(?: in an? ([\w -]+? (?:policy|boundary)))?|because no ((?:service control|resource control|resource-based|VPC endpoint) policy|permissions boundary) allows/;

/** For a task that failed to start with an error that names no mistake in its configuration. */
export const HOST_ERRORS: readonly Message[] = [
  {
    pattern:
      /Timeout waiting for (network interface|EphemeralStorage)|failed to configure ENI|^InternalError/,
    hint: "AWS could not prepare the task's network interface, storage or host. The service retries. If every task fails this way, replace the container instance if there is one, or contact AWS Support.",
  },
  {
    pattern: /DockerTimeoutError|ContainerRuntimeTimeoutError|CannotInspectContainerError/,
    hint: "The container runtime did not respond in time. On EC2, check the instance's memory, disk load and Docker log.",
  },
  {
    pattern: /no space left on device/,
    hint: "There is not enough disk space. Increase the task's EphemeralStorage or the instance's volume.",
  },
  {
    pattern: /Create Network Interface with public IP assignment enabled/,
    hint: 'The subnet may have no free IP address. Add a subnet with free addresses to the service.',
  },
  {
    pattern: /^CannotStopContainerError/,
    hint: 'A container did not stop in order. That does not say why its task was stopped.',
    needsTask: true,
  },
  {
    pattern:
      /^(ResourceInitialization|Cannot\w+|ContainerRuntime)Error|^TaskFailedToStart|^Unexpected EC2 error/,
    hint: 'A task failed before its containers started. Unless the end of its error names the cause, this evidence does not say why.',
    needsTask: true,
  },
];
