// Surveys a project once, and adds the environment of each source.

import type { Steps } from '../../../base/host/index.ts';
import type { ProjectFiles } from '../model.ts';
import { type Survey, surveyProject } from '../survey.ts';
import { type JobEnvironments, listJobEnvironments } from './jobs.ts';
import { nameCommands, nameFiles } from './name-sources.ts';

export interface NamedSurvey extends Survey {
  /** One entry for each command. */
  readonly jobs: readonly JobEnvironments[];
}

const surveys = new WeakMap<ProjectFiles, NamedSurvey>();

/** Returns the survey of a project that has been discovered. */
export function findSurvey(files: ProjectFiles): NamedSurvey | undefined {
  return surveys.get(files);
}

export function* surveyEnvironments(files: ProjectFiles, hasCdkApp: boolean): Steps<NamedSurvey> {
  const found = yield* surveyProject(files, hasCdkApp);
  const jobs = listJobEnvironments(found.commands, files);
  const survey = {
    ...found,
    jobs,
    settings: nameFiles(found.settings),
    stated: nameCommands(found.stated, jobs),
  };
  surveys.set(files, survey);
  return survey;
}
