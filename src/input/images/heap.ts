import type { ResolvedContainer } from './connections.ts';
import { createVariableLookup } from './container.ts';

export interface HeapLimit {
  readonly mebibytes: number;
  /** The option and where it is set, such as `-Xmx2g in JAVA_OPTS`. */
  readonly setting: string;
}

/** Later variables take precedence, and the command over all of them. */
const RUNTIMES = [
  {
    program: /^(java|catalina|gradlew?|mvnw?)/,
    option: /(?<!\S)-Xmx(\d+)([kmg]?)(?!\S)/gi,
    variables: ['JAVA_TOOL_OPTIONS', 'JDK_JAVA_OPTIONS', 'JAVA_OPTS'],
    defaultUnit: '',
  },
  {
    program: /^(node|npm|npx|yarn|pnpm|next|nest|tsx|ts-node)/,
    option: /(?<!\S)--max[-_]old[-_]space[-_]size=(\d+)(?!\S)/g,
    variables: ['NODE_OPTIONS'],
    defaultUnit: 'm',
  },
] as const;
const UNITS = ['', 'k', 'm', 'g'];

/** Finds the maximum heap size that the container's main process is given. */
export function findHeapLimit(container: ResolvedContainer): HeapLimit | undefined {
  const { words, end } = container.process;
  if (end !== undefined) return undefined;
  const lookUp = createVariableLookup(container);
  const [program] = words;
  const limits = RUNTIMES.filter(
    (one) => program === undefined || one.program.test(program),
  ).flatMap(({ option, variables, defaultUnit }) => {
    // The JVM itself does not read JAVA_OPTS, but start scripts pass it on.
    const read = variables.filter((name) => name !== 'JAVA_OPTS' || program !== 'java');
    const sources = [
      ...read.map((name) => [name, lookUp(name) ?? ''] as const),
      ['the command', words.join(' ')] as const,
    ];
    return sources.flatMap(([source, text]) =>
      [...text.matchAll(option)].map(([setting, size, unit = defaultUnit]) => ({
        mebibytes: Math.round(Number(size) * 1024 ** (UNITS.indexOf(unit.toLowerCase()) - 2)),
        setting: `${setting} in ${source}`,
      })),
    );
  });
  return limits.at(-1);
}
