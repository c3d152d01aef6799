import {
  createResourceStore,
  putResource,
  type ResourceStore,
} from '../../../../aws/resources/index.ts';
import { createFacts, type Facts } from '../../../internal/index.ts';
import type { LiveMigration } from './live.ts';

export function createLiveFacts({ reader, migration: { account } }: LiveMigration): Facts {
  return createFacts(reader, { account, parameters: {}, images: {}, world: {}, notFollowed: [] });
}

/** Presents live resources to the network and IAM evaluation of the simulator. */
export function toResourceStore({ resources }: Facts): ResourceStore {
  const store = createResourceStore();
  for (const [type, models] of resources)
    for (const [id, model] of models) putResource(store, type, id, model);
  return store;
}
