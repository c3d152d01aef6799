import type { Location } from '../inventory/model.ts';
import { type Block, block, labeled } from './hcl.ts';

/** The gates depend on how this release of the provider plans. */
const PROVIDER_VERSION = '6.46.0';

/** Returns the blocks that every generated root starts with. */
export function createProviderBlocks(
  { account, region }: Location,
  tags?: { readonly [key: string]: string },
): readonly Block[] {
  const aws = { source: 'hashicorp/aws', version: PROVIDER_VERSION };
  return [
    block('terraform', { required_version: '>= 1.10' }, block('required_providers', { aws })),
    labeled(
      ['provider', 'aws'],
      { region, allowed_account_ids: [account] },
      tags && block('default_tags', { tags }),
    ),
  ];
}
