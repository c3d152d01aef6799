import { filterObjects, type JsonObject, toObject } from '../../base/common/index.ts';
import { parseBuildFile, readBuildFiles, toText } from './images/build-files.ts';
import type { ProjectApp, ProjectFiles } from './model.ts';

const DEPLOYS = /\bcdk\b.*\bdeploy\b/;
const SUPPLIED_VALUE = /^\$\{\{\s*(secrets|vars|inputs|steps|needs|github\.event\.inputs)\./;

/** Adds the variables that GitHub workflows pass to `cdk deploy` from outside the repository. */
export function addWorkflowVariables(
  apps: readonly ProjectApp[],
  files: ProjectFiles,
): readonly ProjectApp[] {
  if (apps.length === 0) return apps;
  const names = readBuildFiles(files, ({ file, text }) =>
    file.includes('.github/workflows/') && DEPLOYS.test(text)
      ? listSuppliedNames(parseBuildFile(files, file, text).body)
      : [],
  );
  const suppliedVariables = [...new Set(names)];
  return names.length === 0 ? apps : apps.map((app) => ({ ...app, suppliedVariables }));
}

function listSuppliedNames({ env, jobs }: JsonObject): readonly string[] {
  return filterObjects(Object.values(toObject(jobs))).flatMap((job) =>
    filterObjects(job['steps'])
      .filter((step) => DEPLOYS.test(toText(step['run'])))
      .flatMap((step) =>
        Object.entries({ ...toObject(env), ...toObject(job['env']), ...toObject(step['env']) }),
      )
      .flatMap(([name, value]) => (SUPPLIED_VALUE.test(toText(value)) ? name : [])),
  );
}
