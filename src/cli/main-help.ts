/** The arguments and summary of every command. */
export const COMMANDS = {
  check: ['[paths...]', "Find a project's stacks and simulate them"],
  deploy: ['[target] [stacks...]', 'Run a stack on this machine, simulated or in Docker'],
  delete: ['<stacks...>', 'Delete stacks and their resources'],
  stop: ['[stacks...]', 'Remove the containers of stacks, and keep their data'],
  rollback: ['[stack]', 'Roll back a stack that failed with --disable-rollback'],
  'continue-rollback': ['[stack]', 'Continue a failed update rollback'],
  'restore-data': [
    '<volume> [resource]',
    'Give a kept volume back to a resource, such as a database',
  ],
  diff: ['[target] [stacks...]', 'Show the changes that a deployment would make'],
  validate: ['[target] [stacks...]', 'Check a template without deploying it'],
  destroy: ['[stacks...]', 'Delete stacks, like cdk destroy'],
  ls: ['[stacks...]', 'List the stacks of a CDK app'],
  explain: ['[stack]', 'Explain why a stack failed or hangs, locally or on AWS'],
  list: ['', 'List deployed stacks'],
  describe: ['[stack]', 'Describe a stack, like DescribeStacks'],
  events: ['[stack]', "List a stack's events, oldest first"],
  resources: ['[stack]', "List a stack's resources and their physical IDs"],
  outputs: ['[stack]', "List a stack's outputs"],
  services: ['[stack]', 'List services with their task counts and rollout state'],
  tasks: ['[name]', 'List the tasks of a service or stack, with stop reasons'],
  logs: ['[name] [container]', 'Show the logs of a service, task, database or stack'],
  exec: ['<name> <command...>', 'Run a command in a service, task or database'],
  run: ['<name> [command...]', 'Run a one-off task, such as a migration'],
  serve: ['', 'Serve the AWS API for the AWS CLI, the CDK and SDKs'],
  lsp: ['', 'Run the language server for an editor'],
  mcp: ['[directory]', 'Serve check and explain to coding agents over MCP'],
  migrate: ['<command>', 'Prepare and check a move from App Runner to ECS'],
  doctor: ['', 'Check the local setup and runtime selection'],
  completion: ['<shell>', 'Print a completion script for bash, zsh or fish'],
} as const satisfies Record<string, readonly [words: string, summary: string]>;

const GROUPS: { readonly [title: string]: readonly (keyof typeof COMMANDS)[] } = {
  'Start here': ['deploy', 'check', 'explain'],
  'Change local stacks': [
    'diff',
    'stop',
    'delete',
    'destroy',
    'rollback',
    'continue-rollback',
    'restore-data',
    'run',
  ],
  'Inspect local stacks': [
    'list',
    'describe',
    'events',
    'resources',
    'outputs',
    'services',
    'tasks',
    'logs',
    'exec',
  ],
  'Other commands': ['validate', 'ls', 'serve', 'lsp', 'mcp', 'migrate', 'doctor', 'completion'],
};

/** Formatted without commander, because loading it would dominate the run time of `--help`. */
export function formatMainHelp(isShort = false): string {
  const groups = Object.entries(GROUPS).map(([title, names]) =>
    [`${title}:`, ...names.map((name) => `  ${name.padEnd(18)} ${COMMANDS[name][1]}`)].join('\n'),
  );
  return `Usage: overcast-cfn <command> [options]

Run a CloudFormation template or CDK app on this machine, in Docker or in a
simulation, to find out whether its ECS services stabilize, and if not, why.

${groups.join('\n\n')}

Options:
  -V, --version  Show the version number
  -h, --help     Show help, also for a command. --help has everything

Examples:
  overcast-cfn deploy stack.yml --runtime docker --invent --test ./smoke.sh
  overcast-cfn check cdk.out
  overcast-cfn explain events.txt
${isShort ? '' : EXIT_CODES}`;
}

const EXIT_CODES = `
Exit codes:
  0    stable: All stacks and services stabilized
  1    failed: A resource failed, and the stack rolled back or remained failed
  2    invalid: Invalid arguments, file or template; nothing was changed
  3    would-hang: Hangs until CloudFormation's default timeout (3 h or 36 h)
  4    reverted: The stack succeeded, but runs another version
  5    undetermined: Inconclusive or, with --strict, something was not checked
  6    Stable, but with warnings (--strict, --fail-on warning, or an outage)
  7    Stable, but the test of --test failed
  70   Internal error in overcast-cfn
  125  The container of run did not start. Otherwise, run has its exit code
  130  Interrupted
`;
