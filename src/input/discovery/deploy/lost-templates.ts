// Finds the nested templates that a change takes away from their parents.

import { posix } from 'node:path';
import { existsSync, resolve } from '../../../base/host/index.ts';
import { listProjectCommands } from '../commands/index.ts';
import { listLocalChildren } from '../find-templates.ts';
import type { ProjectFiles } from '../model.ts';
import { mapNestedTree } from '../nested-tree.ts';
import { listTemplateUses } from '../template-uses.ts';
import type { CommandFault } from './command-faults.ts';
import { isAbsent, isWritten, listNamedPaths, mayWrite } from './named-files.ts';

/**
 * Lists the relative paths that led to a nested template in the base, and now lead nowhere. The
 * update cannot show this, because the parent is the same. `aws cloudformation package` fails.
 *
 * @param roots - The templates that the project deploys
 */
export function findLostTemplates(
  roots: readonly string[],
  head: ProjectFiles,
  base: ProjectFiles,
): readonly CommandFault[] {
  const wasThere = (file: string) => existsSync(resolve(base.directory, file));
  const wasBesideMovedParent = (location: string) =>
    listTemplateUses(base)
      .map(({ stack }) => stack.template)
      .filter((old) => !head.paths.includes(old) && base.read(old)?.includes(location))
      .some((old) => wasThere(posix.join(posix.dirname(old), location)));
  return [...mapNestedTree(roots, head)].flatMap(([parent, template]) =>
    listLocalChildren(parent, template)
      .filter(({ file }) => isAbsent(file, head))
      .filter(({ file, location }) => wasThere(file) || wasBesideMovedParent(location))
      .filter(({ file }) => !isGenerated(file, head))
      .map(({ location, path }) => ({
        file: parent,
        line: template?.locate(path).line ?? 1,
        lineText: template?.locate(path).lineText ?? '',
        key: location,
        text: `The nested template ${location} of ${parent} does not exist`,
        hint: 'The parent cannot be packaged without it. Correct the path, or restore the file. If a build creates it, add it to .gitignore.',
        isNested: true,
        isNew: true,
      })),
  );
}

/** A program that is not a shell script can create any file that it names. */
function isGenerated(file: string, files: ProjectFiles): boolean {
  const { commands } = listProjectCommands(files);
  const writers = commands.filter(mayWrite);
  const programs = writers.flatMap((one) =>
    one.words
      .filter((word) => /\.([cm]?[jt]s|py|rb|go)$/.test(word))
      .flatMap((word) => listNamedPaths(one, word, files)),
  );
  return (
    isWritten(file, undefined, files) ||
    programs.some((one) => files.read(one)?.includes(posix.basename(file)))
  );
}
