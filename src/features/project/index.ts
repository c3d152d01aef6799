export { listNeededStacks } from './linked-stacks.ts';
