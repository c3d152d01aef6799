import { join } from 'node:path';
import { readDataFile } from '../../base/data/index.ts';
import { openDurations } from './durations.ts';
import { getValidatorFile, openPack } from './pack.ts';
import type { Registry, TypeFacts } from './type-facts.ts';
import { createUnlistedFacts } from './unlisted-types.ts';
import { registerValidator } from './validators.ts';

const CUSTOM_RESOURCE = 'AWS::CloudFormation::CustomResource';

/**
 * Opens the registry. `Custom::*` types use the metadata of AWS::CloudFormation::CustomResource.
 *
 * @param root - the package directory, which contains `dist/schema-pack` and `data`
 */
export function openRegistry(root: string): Registry {
  const pack = openPack(root);
  const durations = openDurations(root);
  const schemaDate = readDataFile<{ date: string }>('schema-source.json').date;
  const cache = new Map<string, TypeFacts>();

  const readFacts = (typeName: string): TypeFacts | undefined => {
    const type = pack.read(toRegistryTypeName(typeName));
    if (type === undefined) {
      const unlisted = createUnlistedFacts(typeName, pack.typeNames());
      return unlisted && { ...unlisted, schemaDate };
    }
    const facts = { ...type.facts, typeName, schemaDate };
    if (type.precompiled) {
      const file = getValidatorFile(type.facts.typeName);
      registerValidator(facts, join(root, 'dist/schema-pack', file));
    }
    return facts;
  };

  return {
    facts(typeName) {
      const cached = cache.get(typeName);
      if (cached !== undefined) return cached;
      const facts = readFacts(typeName);
      if (facts !== undefined) cache.set(typeName, facts);
      return facts;
    },
    typeNames: () => pack.typeNames(),
    typicalSeconds: (typeName, operation) =>
      durations.typicalSeconds(toRegistryTypeName(typeName), operation),
    handlerTimeoutMinutes: (typeName, operation) =>
      durations.handlerTimeoutMinutes(toRegistryTypeName(typeName), operation),
  };
}

function toRegistryTypeName(typeName: string): string {
  return typeName.startsWith('Custom::') ? CUSTOM_RESOURCE : typeName;
}
