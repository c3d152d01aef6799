import { ACCOUNT_REFUSALS } from './account-refusals.ts';
import type { Message } from './message.ts';

/** Says that a service failed, but not why. */
export const SYMPTOM =
  /circuit breaker|stabilize|timed out waiting|Exceeded attempts|tasks? failed to start|consistently start|cancell?ed|Internal ?Failure|during operation|place a task\W*(Reason\W*)?$|its requirements|^\S*$/i;

/** The status reasons of resources, and the errors of API calls. */
export const STATUS_REASONS: readonly Message[] = [
  ...ACCOUNT_REFUSALS,
  {
    pattern: /^Essential container in task exited/,
    hint: "The message does not say why. The container's exit code and log do.",
    needsTask: true,
  },
  {
    pattern: /referenced cluster was inactive|Cluster not found|ClusterNotFoundException/,
    hint: 'The cluster was deleted, or does not exist in this account and Region. Set Cluster to an ACTIVE cluster. A service without that property uses the cluster named default. So does the ECS agent of an instance, if its user data has not set ECS_CLUSTER.',
  },
  {
    pattern: /Service was not ACTIVE|ServiceNotActiveException|ServiceNotFoundException/,
    hint: 'The service was deleted, or is being deleted. If the stack still has it, change its logical ID so that CloudFormation creates a new service.',
  },
  {
    pattern: /has configuredAtLaunch volume but no volume configuration/,
    hint: 'Add VolumeConfigurations with a ManagedEBSVolume for that volume to the service.',
  },
  {
    pattern: /no matching configuredAtLaunch volume found/,
    hint: 'Set ConfiguredAtLaunch to true on the volume in the task definition.',
  },
  {
    pattern: /TaskDefinition is inactive/,
    hint: 'The revision was deregistered, and a service cannot be updated to it. Change the task definition so that a new revision is registered, and deploy the service with that one.',
  },
  {
    pattern:
      /The container \S+ (does not exist in the task definition|did not have a container port)/,
    serviceProperty: 'LoadBalancers',
    hint: "Make ContainerName and ContainerPort in the service's LoadBalancers match a container and one of its PortMappings.",
  },
  {
    pattern:
      /Creation of service was not idempotent|Unable to Start a service that is still Draining/,
    hint: 'The cluster already has a service with this name. Change or omit ServiceName, or wait until a deleted service is INACTIVE.',
  },
  {
    pattern: /has target type \w+, which is incompatible with the/,
    hint: "Set the target group's TargetType to ip for NetworkMode awsvpc, and to instance for bridge or host.",
  },
  {
    pattern: /No Fargate configuration exists for given values/,
    hint: "Set the task definition's Cpu and Memory to a pair that Fargate supports, such as 256 and 512, 512 and 1024, or 1024 and 2048.",
  },
  {
    pattern: /Network Configuration must be provided when networkMode/,
    hint: 'Add NetworkConfiguration with the subnets of the tasks to the service.',
  },
  {
    pattern:
      /Fargate requires task definition to have execution role|you must also specify a value for 'executionRoleArn'/,
    hint: 'Set ExecutionRoleArn on the task definition to a role that ecs-tasks.amazonaws.com can assume.',
  },
  {
    pattern: /The following hook\(s\) failed/,
    hint: "A CloudFormation Hook of the account has rejected the resource. The stack's event for that Hook has the rule in HookStatusReason. Make the resource comply, or ask the owner of the Hook.",
  },
  {
    pattern: /ECS Service Linked Role does not exist/,
    hint: 'Run "aws iam create-service-linked-role --aws-service-name ecs.amazonaws.com", and deploy again.',
  },
  {
    pattern: /Certificate '\S+' not found|CertificateNotFound/,
    hint: 'Use an issued certificate in the same account and Region as the load balancer.',
  },
  {
    pattern: /Group did not stabilize/,
    isReferral: true,
    hint: 'The group did not reach its size. Find out why with "aws autoscaling describe-scaling-activities --auto-scaling-group-name <group> --include-deleted-groups".',
  },
  {
    pattern: /::\w+ Validation exception|Invalid request provided: AWS::\w+::\w+"?( \(|$)/,
    hint: "The message does not say why. Find the failed call and its error in CloudTrail's event history, at the time of this event.",
    isReferral: true,
  },
  {
    pattern: /No export named \S+ found/,
    hint: 'Deploy the stack that exports this name first, in the same account and Region, or correct the name.',
  },
  {
    pattern: /Circular dependency between resources/,
    hint: 'Remove one reference or DependsOn between the listed resources. Between security groups, use a separate AWS::EC2::SecurityGroupIngress.',
  },
  {
    pattern: /Unresolved resource dependencies/,
    hint: 'Declare the listed names as parameters or resources, or correct the references. A resource whose condition is false cannot be referenced.',
  },
  {
    pattern: /cannot update a stack when a custom-named resource requires replacing/,
    hint: 'The update replaces the resource, and both cannot have one name. Change or omit the name. A replacement does not keep the data.',
  },
  {
    pattern: /Unable to fetch parameters \[.*\] from parameter store/,
    hint: 'Create the listed parameters in Systems Manager in this account and Region, or correct their names.',
  },
  {
    pattern: /is not authorized to perform|AccessDenied/,
    hint: "Allow the action for the principal that the message names. If it names none, check the stack's service role, or else the identity that deploys.",
  },
  {
    pattern: /already (exists|in use|associated)/,
    handlerCode: 'AlreadyExists',
    hint: 'Another resource already uses this name or identifier. Choose a different one, or find out what owns the existing resource.',
  },
  {
    pattern: /Invalid principal|invalid principals|PrincipalNotFound/,
    hint: 'Every principal in a policy must already exist. Correct its ARN or, if this stack creates it, reference it with !GetAtt.',
  },
  {
    pattern: /\bRate exceeded|Throttling/,
    hint: 'AWS throttled the request. Deploy again, and use DependsOn to create fewer resources of this type at once if it recurs.',
  },
  {
    pattern: /number of namespaces for this account has reached/,
    hint: 'The account is at its quota of Cloud Map namespaces. ECS creates the namespace of ServiceConnectDefaults outside the stack, so a deleted stack leaves it behind. Look for unused ones with "aws servicediscovery list-namespaces", or request an increase in Service Quotas.',
  },
  {
    pattern:
      /LimitExceeded|\bquota\b|\breached the (maximum|limit)|\bmaximum number of .{1,60} reached/i,
    hint: 'Check the limit that the message names. Stay below it, or request an increase in Service Quotas.',
  },
];
