import { testScenarios } from './scenarios.ts';

testScenarios({
  'a new stack that takes its network, role, image and log group from the account': {
    arrange(setup, isFaulty) {
      if (isFaulty) setup.account.logGroups.length = 0;
    },
    fault: { result: 'fails', says: /TASK-LACKS: Log group \/shop\/web/ },
  },
});
