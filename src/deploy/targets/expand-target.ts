// Expands a target with the files that its deployment would read.

import { dirname } from 'node:path';
import { memoizeWeakly, UserError } from '../../base/common/index.ts';
import {
  type ExpandedStack,
  expandStack,
  type TemplateSources,
} from '../../input/language/index.ts';
import type { Template } from '../../input/template/index.ts';
import { readIncludedFile, type TemplateFiles } from './included-files.ts';
import { readNestedCandidates } from './nested-template.ts';
import { parseNestedTemplate } from './parse-nested.ts';
import type { StackTarget } from './targets.ts';

export function expandTarget({
  template,
  parameters,
  place,
  stackName,
  files,
}: StackTarget): ExpandedStack {
  const pseudo = {
    'AWS::AccountId': place.accountId,
    'AWS::Region': place.region,
    'AWS::StackName': stackName,
  };
  return expandStack(template, { ...parameters, ...pseudo }, getTargetSources(files));
}

export const getTargetSources = memoizeWeakly((files: TemplateFiles): TemplateSources => {
  // A root template from standard input or from memory has a name, but is not in that folder.
  const nested = new WeakSet<Template>();
  const around = (parent: Template): TemplateFiles =>
    nested.has(parent) || files.enclosing ? { ...files, folder: dirname(parent.file) } : files;
  return {
    listNested(location, parent) {
      const found = omitUnreadable(() =>
        readNestedCandidates(location, parent.file, around(parent)),
      ).flatMap(({ text, file }) => omitUnreadable(() => [parseNestedTemplate(text, file)]));
      for (const template of found) nested.add(template);
      return found;
    },
    readIncluded: (location, parent) => readIncludedFile(location, around(parent)),
  };
});

/** The deployment reports a template that cannot be read. */
function omitUnreadable<Item>(read: () => readonly Item[]): readonly Item[] {
  try {
    return read();
  } catch (error) {
    if (error instanceof UserError) return [];
    throw error;
  }
}
