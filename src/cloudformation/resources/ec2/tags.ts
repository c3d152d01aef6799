import { filterObjects, type JsonObject } from '../../../base/common/index.ts';
import type { RuleViolation } from '../definition.ts';
import { rejectIf } from '../generic/rules.ts';

const MAX_LENGTHS = { Key: 128, Value: 256 };

/**
 * Finds the tags that CreateTags was verified to reject. They are only warnings, because it is
 * unknown whether each resource handler sends them unchanged.
 */
export function findDisputedEc2Tags({ Tags }: JsonObject): readonly RuleViolation[] {
  if (!Array.isArray(Tags)) return [];
  return Tags.flatMap((item, index) => {
    const [tag = {}] = filterObjects([item]);
    const read = (member: string) => {
      const text = tag[member];
      return typeof text === 'string' && !text.includes('{{resolve:') ? text : '';
    };
    return [
      ...Object.entries(MAX_LENGTHS).flatMap(([member, limit]) =>
        rejectIf(
          [...read(member)].length > limit,
          `EC2 rejects a tag ${member.toLowerCase()} of more than ${limit} characters`,
          ['Tags', index, member],
          `Shorten it to at most ${limit} characters.`,
        ),
      ),
      ...rejectIf(
        read('Key').startsWith('aws:'),
        "EC2 reserves tag keys that start with 'aws:'",
        ['Tags', index, 'Key'],
        'Use a key without that prefix.',
      ),
    ];
  });
}
