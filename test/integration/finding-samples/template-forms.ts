// Rewrites a template without changing what it deploys.
import type { Loose } from '../../support/';

const mapResources = (body: Loose, rewrite: (id: string, resource: Loose) => [string, Loose]) => ({
  ...body,
  Resources: Object.fromEntries(
    Object.entries(body.Resources).map(([id, one]) => rewrite(id, one)),
  ),
});

const CONDITIONS = { Always: { 'Fn::Equals': ['a', 'a'] }, Never: { 'Fn::Equals': ['a', 'b'] } };
const NO_VALUE = { Ref: 'AWS::NoValue' };

function mapProperties(body: Loose, rewrite: (value: Loose) => Loose) {
  return mapResources({ ...body, Conditions: { ...body.Conditions, ...CONDITIONS } }, (id, one) => {
    const entries = Object.entries(one.Properties ?? {}).map(([key, value]) => [
      key,
      rewrite(value),
    ]);
    return [id, { ...one, ...(one.Properties && { Properties: Object.fromEntries(entries) }) }];
  });
}

export const FORMS: Record<string, (body: Loose) => Loose> = {
  loops: (body) => ({
    ...mapResources(body, (id, one) => [
      `Fn::ForEach::Each${id}`,
      ['Letter', [id.slice(-1)], { [`${id.slice(0, -1)}\${Letter}`]: one }],
    ]),
    Transform: ['AWS::LanguageExtensions', body.Transform ?? []].flat(),
  }),
  branches: (body) => mapProperties(body, (value) => ({ 'Fn::If': ['Always', value, NO_VALUE] })),
  'removed items': (body) =>
    mapProperties(body, (value) =>
      Array.isArray(value) && value.length > 0
        ? [{ 'Fn::If': ['Never', value[0], NO_VALUE] }, ...value]
        : value,
    ),
  'disabled copies': (body) => ({
    ...body,
    Conditions: { ...body.Conditions, ...CONDITIONS },
    Resources: {
      ...mapResources(body, (id, one) => [`Unused${id}`, { ...one, Condition: 'Never' }]).Resources,
      ...body.Resources,
    },
  }),
};
