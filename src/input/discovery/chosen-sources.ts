import type { ChosenStack } from './deploy/choose-stacks.ts';
import type { Survey } from './survey.ts';

/** Removes the section from a source such as `samconfig.toml [prod]`. */
export function toSourceFile(source: string): string {
  return source.replace(/ \[[^/]*\]$/, '');
}

/** Lists the sources that reproduce the settings which discovery chose for a template. */
export function listChosenSources(
  { commands, settings: all }: Survey,
  template: string,
  { settings, deployment }: ChosenStack,
): readonly string[] {
  const { command } =
    commands.find(
      (one) =>
        one.template?.path === template &&
        `${one.command.entry.file} ${one.command.entry.name}` === deployment?.entry,
    ) ?? {};
  // `sam deploy` takes the options that it lacks from its configuration.
  const sources =
    settings?.match === 'command'
      ? all
          .filter((one) => one.template === template && one.match === 'samconfig')
          .map(({ source }) => toSourceFile(source))
      : [settings?.source];
  return [
    ...new Set(
      [command?.entry.file, ...sources].flatMap((one) => (one && one !== template ? one : [])),
    ),
  ];
}
