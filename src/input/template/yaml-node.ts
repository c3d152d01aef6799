import type { ScalarValue } from './yaml-scalars.ts';

/** A syntax tree node, shared by both parsers. Offsets are in UTF-16 code units. */
export type YamlNode = YamlScalar | YamlList | YamlMap | YamlAlias;

export interface YamlPosition {
  /** Start of the node, including any short-form tag. */
  readonly start: number;
  /** The function named by the tag, such as `Fn::Sub` for `!Sub`. */
  readonly fn: string | undefined;
  /** Start of the node's content, after the tag. */
  readonly offset: number;
}

export interface YamlScalar extends YamlPosition {
  readonly type: 'scalar';
  readonly value: ScalarValue;
}

export interface YamlList extends YamlPosition {
  readonly type: 'list';
  readonly items: readonly YamlNode[];
}

export interface YamlMap extends YamlPosition {
  readonly type: 'map';
  readonly members: readonly YamlMember[];
}

export interface YamlMember {
  readonly key: string;
  /** Start of the key. */
  readonly offset: number;
  readonly value: YamlNode;
  /** Whether this is a merge key (`<<`). */
  readonly merge: boolean;
}

/** Refers to an earlier node, never to one of its own ancestors. */
export interface YamlAlias extends YamlPosition {
  readonly type: 'alias';
  readonly target: YamlNode;
}

export class YamlSyntaxError extends Error {
  readonly offset: number;
  constructor(message: string, offset: number) {
    super(message);
    this.offset = offset;
  }
}

export interface YamlTree {
  /** Undefined if the document contains only comments. */
  readonly root: YamlNode | undefined;
  /** Nodes that aliases refer to. */
  readonly targets: ReadonlySet<YamlNode>;
  /** Syntax that CloudFormation interprets in an unexpected way. */
  readonly warnings: readonly YamlWarning[];
}

export interface YamlWarning {
  readonly kind: 'word' | 'notation' | 'alias';
  readonly offset: number;
}
