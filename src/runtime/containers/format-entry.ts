// Prints an entry under `containers` in the configuration.

export function formatContainerEntry(key: string, lines: readonly string[]): string {
  return [
    'Add this to overcast-cfn.yml:',
    'containers:',
    `  ${toYamlKey(key)}:`,
    ...lines.map((line) => `    ${line}`),
  ].join('\n');
}

export function toYamlKey(name: string): string {
  return /^[A-Za-z_][\w/-]*$/.test(name) && !/^(true|false|null)$/i.test(name)
    ? name
    : JSON.stringify(name);
}
