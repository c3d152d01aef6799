// A `node --test` reporter that lists the title of each passing test, for `check-rules.mjs`.
export default async function* report(source) {
  for await (const { type, data } of source) {
    if (type === 'test:pass') yield `${data.name.replaceAll('\n', ' ')}\n`;
  }
}
