// Generates shell completion from the definitions of the commands. Other words complete as files.

import type { Command, Option } from 'commander';

interface CommandWords {
  /** The subcommands that lead to the command, each after a `/`. Empty for the program. */
  readonly path: string;
  /** Subcommands, or the choices of an argument. */
  readonly words: readonly string[];
  readonly options: readonly Option[];
}

const FORMATS = { bash: formatBash, zsh: formatZsh, fish: formatFish };

export function formatCompletion(program: Command, shell: keyof typeof FORMATS): string {
  return FORMATS[shell](listCommands(program, ''));
}

function listCommands(command: Command, path: string): readonly CommandWords[] {
  const help = command.createHelp();
  const children = help.visibleCommands(command).filter((child) => child.name() !== 'help');
  const words = [
    ...children.map((child) => child.name()),
    ...command.registeredArguments.flatMap(({ argChoices = [] }) => argChoices),
  ];
  return [
    { path, words, options: help.visibleOptions(command) },
    ...children.flatMap((child) => listCommands(child, `${path}/${child.name()}`)),
  ];
}

function listFlags({ short, long }: Option): readonly string[] {
  return [long, short].filter((flag) => flag !== undefined);
}

function listSubcommandPaths(commands: readonly CommandWords[]): readonly string[] {
  return commands.map(({ path }) => path).filter((path) => path !== '');
}

/** Sets `candidates` from `command_path`, `previous` and `current`, in both Bash and Zsh. */
function formatCases(commands: readonly CommandWords[]): string {
  const cases = [
    ...commands.flatMap(({ path, options }) =>
      options.flatMap(({ long, argChoices }) =>
        argChoices === undefined ? [] : [[`'${path} ${long} '*`, argChoices] as const],
      ),
    ),
    ...commands.flatMap(({ path, words, options }) => [
      [`'${path} '*' -'*`, options.flatMap(listFlags)] as const,
      ...(words.length === 0 ? [] : [[`'${path} '*`, words] as const]),
    ]),
  ];
  return `  case "$command_path $previous $current" in
${cases.map(([pattern, words]) => `    ${pattern}) candidates='${words.join(' ')}' ;;`).join('\n')}
  esac`;
}

function formatPathLoop(commands: readonly CommandWords[], words: string): string {
  return `  for word in ${words}; do
    case "$command_path/$word" in
      ${listSubcommandPaths(commands).join('|')}) command_path+="/$word" ;;
      *) break ;;
    esac
  done`;
}

function formatBash(commands: readonly CommandWords[]): string {
  return `_overcast_cfn() {
  local word command_path='' candidates=''
  local current=\${COMP_WORDS[COMP_CWORD]} previous=\${COMP_WORDS[COMP_CWORD-1]}
  # Bash splits --name=value into three words.
  if [[ $current == = ]]; then
    current=''
  elif [[ $previous == = ]]; then
    previous=\${COMP_WORDS[COMP_CWORD-2]}
  fi
${formatPathLoop(commands, `"\${COMP_WORDS[@]:1:COMP_CWORD-1}"`)}
${formatCases(commands)}
  COMPREPLY=()
  for word in $candidates; do
    if [[ $word == "$current"* ]]; then COMPREPLY+=("$word"); fi
  done
}
complete -o default -F _overcast_cfn overcast-cfn
`;
}

function formatZsh(commands: readonly CommandWords[]): string {
  return `_overcast_cfn() {
  local word command_path='' candidates=''
  local current=\${words[CURRENT]} previous=\${words[CURRENT-1]}
  if [[ $current == --*=* ]]; then
    previous=\${current%%=*} current=\${current#*=}
    compset -P 1 '*='
  fi
${formatPathLoop(commands, `"\${(@)words[2,CURRENT-1]}"`)}
${formatCases(commands)}
  if [[ -n $candidates ]]; then compadd -- \${=candidates}; else _files; fi
}
compdef _overcast_cfn overcast-cfn
`;
}

function formatFish(commands: readonly CommandWords[]): string {
  const quote = (text: string) => `'${text.replace(/[\\']/g, '\\$&')}'`;
  const lines = commands.flatMap(({ path, words, options }) => {
    const start = `complete -c overcast-cfn -n "__overcast_cfn_is '${path}'"`;
    const flags = options.map(({ short, long, required, argChoices, description }) =>
      [
        start,
        short && `-s ${short.slice(1)}`,
        long && `-l ${long.slice(2)}`,
        argChoices ? `-x -a '${argChoices.join(' ')}'` : required && '-r',
        `-d ${quote(description)}`,
      ]
        .filter(Boolean)
        .join(' '),
    );
    return words.length === 0 ? flags : [`${start} -f -a '${words.join(' ')}'`, ...flags];
  });
  return `function __overcast_cfn_is
    set -l command_path ''
    for word in (commandline -opc)[2..-1]
        contains -- "$command_path/$word" ${listSubcommandPaths(commands).join(' ')}; or break
        set command_path "$command_path/$word"
    end
    test "$command_path" = "$argv[1]"
end
${lines.join('\n')}
`;
}
