// Finds the inputs of a project that are outside its directory, or behind a link to a directory.

import { memoizeWeakly } from '../../base/common/index.ts';
import { finishSteps } from '../../base/host/index.ts';
import { listPassedFiles } from './deploy/named-files.ts';
import { listSteps } from './deploy-commands.ts';
import { findSurvey } from './environments/survey.ts';
import { isInCheckout } from './files.ts';
import type { ProjectFiles } from './model.ts';
import { mapNestedTree } from './nested-tree.ts';
import { scanFiles } from './scan-files.ts';

/** Lists the nested templates, included files and parameter files that `files.paths` lacks. */
export const listUnlistedInputs = memoizeWeakly((files: ProjectFiles): readonly string[] => {
  const surveyed = findSurvey(files)?.templates.map(({ path }) => path);
  const tree = mapNestedTree(surveyed ?? finishSteps(scanFiles(files)).paths, files);
  const passed = listSteps(files).flatMap((step) => listPassedFiles(step, files));
  const unlisted = new Set([...tree.keys(), ...passed]).difference(new Set(files.paths));
  return [...unlisted].filter((path) => isInCheckout(files, path));
});
