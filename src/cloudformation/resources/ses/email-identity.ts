import type { JsonObject } from '../../../base/common/index.ts';
import type { AttributeContext } from '../context.ts';
import { randomLowercase } from '../generic/random-values.ts';

/** Generates the three CNAME records of Easy DKIM, whose names are in the identity's domain. */
export function generateDkimRecords({ name, random }: AttributeContext): JsonObject {
  const domain = name.slice(name.lastIndexOf('@') + 1);
  return Object.fromEntries(
    [1, 2, 3].flatMap((index) => {
      const token = randomLowercase(random, 32);
      return [
        [`DkimDNSTokenName${index}`, `${token}._domainkey.${domain}`],
        [`DkimDNSTokenValue${index}`, `${token}.dkim.amazonses.com`],
      ];
    }),
  );
}
