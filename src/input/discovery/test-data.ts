import type { ProjectFiles } from './model.ts';
import { listFolders, rankEnvironment } from './path-words.ts';

const TEST_FOLDER =
  /^(tests?|specs?|e2e|__\w+__|(.*[-_.])?(fixtures?|snapshots?)|test[-_]?(data|cases|files|resources)|golden)$/i;
const TEST_FILE = /[._-](snapshot|snap|expected|golden|fixture)\.[^/]+$/i;
const SIBLING_ENVIRONMENTS = ['prod', 'production', 'staging', 'stage', 'dev', 'development'];

/** A directory named `test` beside one such as `prod` is an environment, not test data. */
export function isTestData(path: string, { paths }: ProjectFiles): boolean {
  const folders = listFolders(path);
  const isEnvironment = (folder: string, index: number) =>
    rankEnvironment(folder.toLowerCase()) >= 0 &&
    SIBLING_ENVIRONMENTS.flatMap((name) => [name, name.toUpperCase()]).some((name) =>
      hasPrefix(paths, [...folders.slice(0, index), name, ''].join('/')),
    );
  return (
    TEST_FILE.test(path) ||
    folders.some((folder, index) => TEST_FOLDER.test(folder) && !isEnvironment(folder, index))
  );
}

function hasPrefix(sorted: readonly string[], prefix: string): boolean {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((sorted[middle] ?? '') < prefix) low = middle + 1;
    else high = middle;
  }
  return sorted[low]?.startsWith(prefix) === true;
}
