import { tryRead } from '../../../base/sdk/index.ts';
import { findStack } from '../stack-tree.ts';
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

/** Takes `<stack>.<output>`. A role that may not read the stack leaves the output unknown. */
export const outputReader: Reader<string, string> = {
  actions: ['cloudformation:DescribeStacks'],
  isRequired: true,
  describe: (name) => `output ${name}`,
  read: ({ reader, unread }, name) =>
    tryRead(`output ${name}`, unread.exports, async () => {
      const [stackName = '', key] = name.split('.');
      const { Outputs = [] } = (await findStack(reader, stackName)) ?? {};
      return Outputs.find(({ OutputKey }) => OutputKey === key)?.OutputValue ?? ABSENT;
    }),
};
