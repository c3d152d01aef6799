import { posix } from 'node:path';
import { asNonEmptyString, toObject } from '../../base/common/index.ts';
import type { ProjectFiles } from './model.ts';
import { parseSettingsFile, type StackSettings, toEntries } from './parameter-values.ts';

/** By convention, marks a value that the tester's own taskcat configuration supplies. */
const OVERRIDE = /^override$/i;

/** Reads the parameters and first Region of each test in `.taskcat.yml` files. */
export function readTaskcatConfigs(files: ProjectFiles): readonly StackSettings[] {
  return files.paths
    .filter((path) => path.endsWith('.taskcat.yml'))
    .flatMap((path) => {
      const { project, tests } = toObject(parseSettingsFile(path, files.read(path) ?? ''));
      const shared = toObject(project);
      return Object.entries(toObject(tests)).flatMap(([name, test]): StackSettings[] => {
        const { template: own, parameters, regions } = toObject(test);
        const template = asNonEmptyString(own ?? shared['template']);
        if (template === undefined) return [];
        const entries = [...toEntries(shared['parameters']), ...toEntries(parameters)];
        const [first] = [regions ?? shared['regions']].flat();
        const region = asNonEmptyString(first);
        return [
          {
            template: posix.join(posix.dirname(path), template),
            source: `${path} [${name}]`,
            label: name,
            entries: new Map(
              entries.map(([key, value]) => [key, OVERRIDE.test(value ?? '') ? null : value]),
            ),
            ...(region !== undefined && { region }),
            match: 'taskcat',
          },
        ];
      });
    });
}
