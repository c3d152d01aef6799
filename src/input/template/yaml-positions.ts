import type { PositionTree } from './position.ts';
import type { YamlMap, YamlMember, YamlNode } from './yaml-node.ts';

/** `inside` is true once the path has consumed the function name of a short form. */
interface Cursor {
  readonly node: YamlNode;
  readonly inside: boolean;
}

/** Maps paths in the expanded (long-form) data to positions in the YAML source. */
export function createYamlPositionTree(root: YamlNode, text: string): PositionTree<Cursor> {
  const members = new Map<YamlMap, ReadonlyMap<string, YamlMember>>();
  const getMembers = (map: YamlMap): ReadonlyMap<string, YamlMember> => {
    const cached = members.get(map);
    if (cached !== undefined) return cached;
    const found = new Map<string, YamlMember>();
    for (const member of map.members) if (!member.merge) found.set(member.key, member);
    for (const { value } of map.members.filter(({ merge }) => merge)) {
      for (const member of getMergeSources(value).flatMap((source) => [
        ...getMembers(source).values(),
      ])) {
        if (!found.has(member.key)) found.set(member.key, member);
      }
    }
    members.set(map, found);
    return found;
  };
  const toPosition = (node: YamlNode, offset = node.start) => {
    return { node: { node, inside: false }, offset };
  };
  return {
    root: toPosition(root),
    isFlow({ node, inside }) {
      const { fn, offset } = resolveAlias(node);
      // The child of a short form is its argument, which starts at the tag.
      return (inside || fn === undefined) && (text[offset] === '[' || text[offset] === '{');
    },
    step({ node: current, inside }, step) {
      const node = resolveAlias(current);
      if (node.fn !== undefined && !inside) {
        return node.fn === step ? { node: { node, inside: true }, offset: node.start } : undefined;
      }
      if (node.type === 'list') {
        const item = typeof step === 'number' ? node.items[step] : undefined;
        return item && toPosition(item);
      }
      // Both arguments of `!GetAtt A.B` are in one scalar.
      if (node.type === 'scalar') return inside ? toPosition(LEAF_NODE, node.offset) : undefined;
      const member = node.type === 'map' ? getMembers(node).get(String(step)) : undefined;
      return member && toPosition(member.value, member.offset);
    },
  };
}

const LEAF_NODE: YamlNode = { type: 'list', start: 0, fn: undefined, offset: 0, items: [] };

function resolveAlias(node: YamlNode): YamlNode {
  return node.type === 'alias' ? resolveAlias(node.target) : node;
}

function getMergeSources(value: YamlNode): readonly YamlMap[] {
  const node = resolveAlias(value);
  if (node.type === 'map') return [node];
  return node.type === 'list' ? node.items.flatMap(getMergeSources) : [];
}
