// What the attempts to run one CDK app share, and how one of them fails.

import type { Supplied } from '../../../../deploy/project/supplied.ts';
import type { CheckRequest } from '../../../../deploy/requests/index.ts';
import type { AppError } from '../../../../deploy/targets/cdk/failure.ts';
import type { CdkProjectOptions } from '../../../../deploy/targets/cdk-app.ts';
import type { AppHints, Project } from '../../../../input/discovery/index.ts';
import type { LocatedApp } from '../opened-part.ts';
import type { Evidence } from './next-attempt.ts';

export interface AppRun {
  readonly app: LocatedApp;
  readonly options: CdkProjectOptions;
  readonly request: CheckRequest;
  readonly project: Project;
  /** Reads the project on the first call. */
  readonly getHints: () => AppHints;
  /** What the runs of one app may still use. Without it, the app runs once and gets nothing more. */
  readonly budget: RetryBudget | undefined;
}

export interface RetryBudget {
  retries: number;
}

export interface Failure {
  readonly error: AppError;
  readonly supplied: Supplied;
  readonly evidence: Evidence;
}
