import { tryRead } from '../../../base/sdk/index.ts';
import { ABSENT, type Reader } from './reader.ts';

interface Export {
  readonly Value?: string;
  readonly ExportingStackId?: string;
}

/** AWS cannot look up an export by name. The searches share their pages, and end at the match. */
export const exportReader: Reader<string, Export> = {
  actions: ['cloudformation:ListExports'],
  isRequired: true,
  describe: (name) => `export ${name}`,
  read: ({ reader, unread }, name) =>
    tryRead('the exports', unread.exports, async () => {
      for await (const { Exports } of reader.readPages('cloudformation', 'ListExports', {})) {
        const found = Exports?.find(({ Name }) => Name === name);
        if (found !== undefined) return found;
      }
      return ABSENT;
    }),
};
