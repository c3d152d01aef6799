import { existsSync } from 'node:fs';
import { UserError } from '../base/common/index.ts';
import type { CheckRequest } from '../features/index.ts';

/** Reads `[<stage>=]<directory>`. An existing directory can have `=` in its name. */
export function createAssemblyCollector(option: string, warn: (text: string) => void) {
  return (text: string, previous: CheckRequest['assembly']): CheckRequest['assembly'] => {
    const [, stage, path = ''] = existsSync(text) ? [] : (/^([^=/\\]+)=(.+)$/s.exec(text) ?? []);
    const hint = `Use ${option} <stage>=<directory> once for each stage.`;
    if (stage === undefined && typeof previous !== 'object') {
      if (previous !== undefined) warn(`Only the last ${option} is used. ${hint}`);
      return text;
    }
    if (stage === undefined || typeof previous === 'string') {
      const unnamed = stage === undefined ? text : previous;
      throw new UserError('InvalidOption', `${option}: "${unnamed}" names no stage`, { hint });
    }
    if (Object.hasOwn(previous ?? {}, stage))
      throw new UserError('InvalidOption', `${option}: the stage ${stage} is repeated`, { hint });
    return { ...previous, [stage]: path };
  };
}
