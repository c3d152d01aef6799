import type { InstanceTask } from '../../../aws/apprunner/index.ts';
import type { EnvironmentKey, JsonObject, StackId } from '../../../base/common/index.ts';
import type { TaskView } from '../../../base/events/index.ts';
import type { World } from '../../../runtime/world/index.ts';

/** An ECS task or an App Runner instance. */
export type ListedTask = InstanceTask & Partial<TaskView>;

/** The names that select something. */
export interface Names {
  /** Identifiers, such as a logical ID or an ARN. */
  readonly names: readonly string[];
  /** Paths of logical IDs or constructs, which start at the root stack. */
  readonly paths: readonly string[];
}

interface SubjectBase extends Names {
  /** The shortest name that is usually unique in its stack. */
  readonly label: string;
  /** The name to suggest if there are several candidates. */
  readonly fullName: string;
  readonly world: World;
  /** Undefined for a service that no stack owns. */
  readonly rootId: StackId | undefined;
  readonly stackId: StackId | undefined;
}

export interface ServiceSubject extends SubjectBase {
  readonly kind: 'service';
  readonly arn: string;
  /** Undefined if the service no longer exists. */
  readonly serviceName?: string;
  /** The names of its task definition. */
  readonly related: Names;
  /** Oldest first. */
  listTasks(): readonly ListedTask[];
  /** In the format of DescribeTasks. */
  describeTasks(): readonly JsonObject[];
}

/** A database or cache, together with its replicas and proxies. */
export interface DatabaseSubject extends SubjectBase {
  readonly kind: 'database';
  readonly env: EnvironmentKey;
  /** Of its container and volume. Undefined if no server was ever started for it. */
  readonly key: string | undefined;
}

export type Subject = ServiceSubject | DatabaseSubject;

/** What a name selects. */
export interface Selection {
  /** A stack has any number of subjects, and the other kinds have one. */
  readonly kind: 'stack' | 'subject' | 'task';
  readonly subjects: readonly Subject[];
  /** Set if the name also selects a container. */
  readonly container?: string;
  /** Set if the name could have meant something else. */
  readonly note?: string;
}

/** Restricts a service to some of its tasks. */
export function filterTasks(
  service: ServiceSubject,
  isSelected: (task: ListedTask) => boolean,
): ServiceSubject {
  const tasks = service.listTasks().filter(isSelected);
  return {
    ...service,
    listTasks: () => tasks,
    describeTasks: () =>
      service
        .describeTasks()
        .filter((item) => tasks.some((one) => one.taskArn === item['taskArn'])),
  };
}
