import { defineCode } from '../definition.ts';

export default defineCode({
  code: 'TRIALS-NOT-RUN',
  warning: 'advice',
  explanation: [
    '`check` repeats an update under conditions that the project leaves open, such as each allowed value of a parameter. The trials that cannot change the exit code are [limited](pull-request-check.md#the-limit-on-searches). This note names the conditions that were not tried. To try all of them, add `--verbose`.',
  ],
});
