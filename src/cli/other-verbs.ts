// The commands of other tools, and ours for the same job. `docs/reference/other-tools.md` shows this table.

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
    purpose: 'build and run the application',
    verbs: {
      'docker compose': ['up', 'build', 'start', 'restart', 'pull'],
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
    purpose: 'find the local URLs',
    verbs: { 'docker compose': ['port'], terraform: ['output'] },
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

/** Returns the hint for a command of another tool, or undefined for any other word. */
export function describeOtherVerb(word: string): string | undefined {
  const job = JOBS.find(({ verbs }) => Object.values(verbs).some((list) => list.includes(word)));
  return job && `To ${job.purpose}, run "overcast-cfn ${job.command}".`;
}
