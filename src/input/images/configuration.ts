/** Finds a well-known image that exits because it cannot parse its configuration. */
import { readDataFile } from '../../base/data/index.ts';
import type { ContainerSpec } from './container.ts';
import { toRepositoryName } from './image-name.ts';
import { UNKNOWN } from './shell.ts';
import type { StartFault } from './start-faults.ts';
import { type DocumentFormat, findSyntaxProblem } from './syntax.ts';
import type { VariableReader } from './variable-sources.ts';

/** A variable from which an image reads a whole configuration file. */
interface ConfigurationVariable {
  /** Matches the end of the repository name, which includes mirrors and pull-through caches. */
  readonly repository: string;
  readonly variable?: string;
  /** Instead of `variable`: a pattern that captures its name from the command. */
  readonly argument?: string;
  readonly format: DocumentFormat;
  /** The variable is read only if this other one names it. */
  readonly namedIn?: string;
  /** The variable is ignored if a volume supplies a configuration file. */
  readonly prefersFiles?: boolean;
  /** The code that rejects the value. Without a source, the exit is not proven. */
  readonly source?: string;
}

export interface ConfigurationContext {
  readonly readVariable?: VariableReader | undefined;
  /** Generated values, such as an image or a port, from which nothing follows. */
  readonly invented?: readonly string[] | undefined;
}

export function findConfigurationFault(
  container: ContainerSpec,
  { readVariable, invented = [] }: ConfigurationContext,
): StartFault | undefined {
  if (readVariable === undefined || container.entryPoint.length > 0) return undefined;
  const read = (name: string) => readVariable(container.name, name);
  const faults = listVariables(container).flatMap((entry): StartFault | [] => {
    const { variable, format, namedIn, prefersFiles, source } = entry;
    const value = read(variable);
    const problem = value && findSyntaxProblem(maskInvented(value.text, invented), format);
    if (value === undefined || problem === undefined) return [];
    if (namedIn !== undefined && !read(namedIn)?.text.includes(variable)) return [];
    const subject = `value of ${value.holder ?? variable}`;
    const place = problem.line === undefined ? '' : ` at or before its line ${problem.line}`;
    return {
      kind: 'exit',
      isProven: source !== undefined && !(prefersFiles && container.mounts.length > 0),
      exitCode: 1,
      title: `Container ${container.name} cannot parse its configuration: ${variable} is not valid ${format}`,
      evidence: `The image reads ${variable} when it starts, and the ${subject} has a syntax error${place}`,
      hint: `The container exits if it cannot parse its configuration. Correct the ${format} in the ${subject}${place}.`,
      property: value.property,
    };
  });
  return faults.find(({ isProven }) => isProven) ?? faults[0];
}

function listVariables({ image, command, environment }: ContainerSpec) {
  const repository = toRepositoryName(image);
  return readDataFile<{ configurations: readonly ConfigurationVariable[] }>('container-images.json')
    .configurations.filter((entry) => new RegExp(`(^|/)${entry.repository}$`).test(repository))
    .flatMap(({ variable = '', argument, ...entry }) => {
      const matches = argument && [...command.join(' ').matchAll(new RegExp(argument, 'g'))];
      const names = matches ? matches.map(([, name = '']) => name) : [variable];
      return names.map((name) => ({ ...entry, variable: name }));
    })
    .filter(({ variable }) => environment.has(variable));
}

function maskInvented(text: string, invented: readonly string[]): string {
  const literals = invented
    .filter((value) => value !== '' && text.includes(value))
    .toSorted((a, b) => b.length - a.length)
    .map(RegExp.escape);
  if (literals.length === 0) return text;
  return text.replace(new RegExp(`(?<!\\w)(${literals.join('|')})(?!\\w)`, 'g'), UNKNOWN);
}
