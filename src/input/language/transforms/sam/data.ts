import type { JsonObject } from '../../../../base/common/index.ts';
import { readDataFile } from '../../../../base/data/index.ts';

type Table<T> = Readonly<Record<string, T>>;

/** Words that describe each property: `required`, and the shapes `scalar`, `list` and `map`. */
export type PropertyRules = Table<string>;

export interface ConnectorProfile {
  readonly Type: string;
  readonly Properties: {
    /** Whether the permission is attached to the source instead of the destination. */
    readonly SourcePolicy: boolean;
    readonly DependedBy?: string;
    readonly AccessCategories: Table<JsonObject>;
  };
}

/** Type names omit `AWS::Serverless::`, except in connector tables. */
interface SamData {
  readonly source: string;
  readonly properties: Table<PropertyRules>;
  readonly events: Table<Table<PropertyRules>>;
  readonly globals: Table<readonly string[]>;
  readonly policyTemplates: Table<{ parameters: readonly string[]; document: JsonObject }>;
  readonly managedPolicyPaths: Table<string>;
  readonly connectorProfiles: Table<Table<ConnectorProfile>>;
  readonly connectorEndpoints: Table<JsonObject>;
}

export function getSamData(): SamData {
  return readDataFile<SamData>('sam.json');
}

/** Ignores inherited members, because names come from the template. */
export function lookUp<T>(table: Table<T> | undefined, name: unknown): T | undefined {
  return typeof name === 'string' && table && Object.hasOwn(table, name) ? table[name] : undefined;
}
