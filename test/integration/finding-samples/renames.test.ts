import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { ResultDocument } from '../../../src/index.ts';
import { overcastJson } from '../../support/command.ts';
import { createRepository } from '../check/sample-repository.ts';
import { buildProject, CASES, isUpdate, TEMPLATE } from './cases.ts';

const NAME = /"(?:Family|(?:Cluster|Service|Repository|Queue|Policy)Name)": "([\w-]+)"/g;

/** Renames the containers, the ports, the physical names and the parameters, wherever they are used. */
function rename(template: string): string {
  const { Parameters = {}, Resources } = JSON.parse(template);
  const items = [Resources.Task?.Properties.ContainerDefinitions ?? []]
    .flat()
    .flatMap((container) => [container, ...(container.PortMappings ?? [])]);
  const names = [
    ...items.flatMap(({ Name }) => Name ?? []),
    ...[...template.matchAll(NAME)].map(([, name]) => name),
    ...Object.keys(Parameters).filter((name) => !(name in (Resources.Task?.Properties ?? {}))),
  ];
  return [...new Set(names)].reduce(
    (text, name) => text.replace(new RegExp(`(?<=["{])${name}(?=["}])`, 'g'), `${name}2`),
    template,
  );
}

const listFaults = ({ diagnosis }: ResultDocument) =>
  diagnosis.filter(({ severity }) => severity !== 'note');

/** An update reports these only for a resource that it creates. */
const ABOUT_NEW_RESOURCES = ['TASK-LACKS', 'CERTIFICATE-WAITS', 'SERVICE-ENDS'];

const hasCode = (run: { result: ResultDocument }, code: string) =>
  run.result.diagnosis.some((one) => one.code === code);

describe('a consistent rename neither introduces nor loses a finding', () => {
  for (const [code, sample] of Object.entries(CASES)) {
    if (sample.reason || sample.command || sample.calls || isUpdate(sample)) continue;
    // A deployed stack has a value for the old name only.
    if (code === 'PARAMETER-NOT-PASSED') continue;
    test(`in the failing sample of ${code}`, (t) => {
      const base = buildProject(sample, 'failing');
      const directory = createRepository(t, base, { [TEMPLATE]: rename(base[TEMPLATE] ?? '') });
      const argv = ['check', '--base', 'HEAD', '--only-new', '--no-predict'];
      if ('scenario.yml' in base) argv.push('--scenario', 'scenario.yml');
      if ('Dockerfile' in base) argv.push('--dockerfile', 'shop/web=Dockerfile');
      const { result } = overcastJson(argv, directory);
      const added = listFaults(result).filter((one) => one.introduced && one.code === code);
      assert.deepEqual(
        added.map(({ title }) => title),
        [],
      );
      const alone = argv.filter(
        (word) => !['--base', 'HEAD', '--only-new', '--no-predict'].includes(word),
      );
      for (const command of ABOUT_NEW_RESOURCES.includes(code) ? [alone] : [argv, alone]) {
        const after = command === argv ? { result } : overcastJson(command, directory);
        assert.ok(
          hasCode(after, code) || !hasCode(overcastJson(command, createRepository(t, base)), code),
          command.join(' '),
        );
      }
    });
  }
});
