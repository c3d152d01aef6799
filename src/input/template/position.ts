import type { Path, SourceSpan } from '../../base/common/index.ts';
import type { LineIndex } from './lines.ts';

/** A syntax tree that can be traversed with paths into the parsed data. */
export interface PositionTree<Node> {
  readonly root: { readonly node: Node; readonly offset: number };
  /** Returns a child and the offset of its key or item, if it exists. */
  step(node: Node, step: string | number): { node: Node; offset: number } | undefined;
  /** Whether the node's children are enclosed in brackets or braces. */
  isFlow(node: Node): boolean;
}

/** Returns the location of a path, or of its nearest existing ancestor. */
export function locateInTree<Node>(
  tree: PositionTree<Node>,
  path: Path,
  lines: LineIndex,
): SourceSpan {
  let at = tree.root;
  let isInFlow = false;
  for (const step of path) {
    const next = tree.step(at.node, step);
    if (next === undefined) break;
    isInFlow ||= tree.isFlow(at.node);
    at = next;
  }
  return lines.spanEntry(at.offset, isInFlow);
}

/** Prevents stack overflows. No real template is nested this deeply. */
export const MAX_DOCUMENT_DEPTH = 256;

/** Prevents resource exhaustion through alias expansion. */
export const MAX_DOCUMENT_VALUES = 1_000_000;
