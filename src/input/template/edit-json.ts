import * as jsonc from 'jsonc-parser';
import type { JsonValue, Path } from '../../base/common/index.ts';

/** Sets one value, preserving the document's indentation. */
export function setInJson(text: string, path: Path, value: JsonValue): string | undefined {
  const tree = jsonc.parseTree(text);
  if (tree === undefined) return undefined;
  const steps = path.map((step, index) => {
    if (step !== '-') return step;
    return (
      jsonc.findNodeAtLocation(tree, path.slice(0, index) as jsonc.JSONPath)?.children?.length ?? 0
    );
  });
  const indent = /\n([ \t]+)"/.exec(text)?.[1];
  // Keep a single-line document on one line.
  const options =
    indent === undefined
      ? {}
      : {
          formattingOptions: { insertSpaces: !indent.startsWith('\t'), tabSize: indent.length },
        };
  return jsonc.applyEdits(text, jsonc.modify(text, steps, value, options));
}
