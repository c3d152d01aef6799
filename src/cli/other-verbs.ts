// The commands of other tools, and ours for the same job. `docs/reference/other-tools.md` shows this table.

import { COMMANDS } from './main-help.ts';

interface Job {
  readonly purpose: string;
  /** The other tool and its verbs. */
  readonly verbs: { readonly [tool: string]: readonly string[] };
  /** The arguments of our command. */
  readonly command: string;
}

const DEPLOY = 'deploy <target> --runtime docker --invent';

export const JOBS: readonly Job[] = [
  {
    purpose: 'run the application and get its URL',
    verbs: {
      'docker compose': ['up', 'build', 'start', 'restart', 'pull', 'port'],
      sam: ['local'],
      'aws cloudformation': ['create-stack', 'update-stack'],
      terraform: ['apply'],
    },
    command: DEPLOY,
  },
  {
    purpose: 'deploy each edit',
    verbs: { 'docker compose': ['watch'], cdk: ['watch'], sam: ['sync'] },
    command: `${DEPLOY} --watch --in-place`,
  },
  {
    purpose: 'test the running application',
    verbs: { npm: ['test'] },
    command: `${DEPLOY} --test <command>`,
  },
  {
    purpose: 'remove the containers and keep their data',
    verbs: { 'docker compose': ['down', 'kill'] },
    command: 'stop',
  },
  {
    purpose: 'delete a stack',
    verbs: { 'docker compose': ['rm'], 'aws cloudformation': ['delete-stack'] },
    command: 'delete <stack>',
  },
  {
    purpose: 'see what is running',
    verbs: {
      'docker compose': ['ps', 'top', 'stats'],
      'aws ecs': ['describe-services', 'list-services'],
      copilot: ['status'],
    },
    command: 'services',
  },
  {
    purpose: 'see why tasks stopped',
    verbs: { 'aws ecs': ['describe-tasks', 'list-tasks'] },
    command: 'tasks',
  },
  {
    purpose: 'list the stacks',
    verbs: { 'aws cloudformation': ['list-stacks', 'describe-stacks'] },
    command: 'list',
  },
  {
    purpose: "see a stack's events",
    verbs: { 'aws cloudformation': ['describe-stack-events'] },
    command: 'events',
  },
  {
    purpose: "see a stack's outputs",
    verbs: { terraform: ['output'] },
    command: 'outputs',
  },
  {
    purpose: 'follow the logs',
    verbs: { 'docker compose': ['attach'], 'aws logs': ['tail'] },
    command: 'logs --follow',
  },
  {
    purpose: 'open a shell in a container',
    verbs: { 'aws ecs': ['execute-command'] },
    command: 'exec <service> -- sh',
  },
  {
    purpose: 'start a one-off task',
    verbs: { 'aws ecs': ['run-task'] },
    command: 'run <name>',
  },
  {
    purpose: 'find faults without starting anything',
    verbs: {
      'docker compose': ['config'],
      cdk: ['synth'],
      'aws cloudformation': ['validate-template'],
      npm: ['lint'],
    },
    command: 'check',
  },
  {
    purpose: 'preview an update',
    verbs: { 'aws cloudformation': ['create-change-set'], terraform: ['plan'] },
    command: 'diff <target>',
  },
  {
    purpose: 'write the optional configuration file',
    verbs: { cdk: ['init', 'bootstrap'] },
    command: 'check --init',
  },
  { purpose: 'see the version', verbs: { 'docker compose': ['version'] }, command: '--version' },
];

const TOOLS = JOBS.flatMap(({ verbs }) => Object.keys(verbs))
  .flatMap((tool) => tool.split(' '))
  .filter((word) => !(word in COMMANDS));

/** Returns the hint for a command of another tool, with or without the tool's name. */
export function describeOtherVerb(words: readonly string[]): string | undefined {
  const verb = words.find((word) => !TOOLS.includes(word)) ?? '';
  const job = JOBS.find(({ verbs }) => Object.values(verbs).some((list) => list.includes(verb)));
  if (job) return `To ${job.purpose}, run "overcast-cfn ${job.command}".`;
  return verb !== words[0] && Object.hasOwn(COMMANDS, verb)
    ? `Leave out the name of the tool: "overcast-cfn ${verb}".`
    : undefined;
}
