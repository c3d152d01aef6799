/** Resource type metadata and the provider contract. Call `openRegistry` once per process. */
export {
  generateServiceDefault,
  getAtDottedPath,
  getPhysicalId,
  getPrimaryIdentifier,
  getResourceAttribute,
  isAttributeUnset,
  listAttributeNames,
  listIdentifyingProperties,
} from './identity.ts';
export { isIpv6BlockList, listIpv6Blocks } from './ipv6-blocks.ts';
export type { PackEntry } from './pack.ts';
export { formatIndex, getValidatorFile, PACK_FILES } from './pack.ts';
export { openRegistry } from './registry.ts';
export type {
  HandlerCause,
  HandlerErrorCode,
  HandlerRequest,
  OutgoingResource,
  ProgressEvent,
  ResourceProgress,
  ResourceProvider,
} from './resource-provider.ts';
export type { HandlerOperation, Registry, TypeFacts } from './type-facts.ts';
export { describeUnlistedType, isExtensionType, suggestTypeName } from './unlisted-types.ts';
export type { SchemaError } from './validators.ts';
export { createAjv, findSchemaErrors } from './validators.ts';
