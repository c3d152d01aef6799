import { testScenarios } from './scenarios.ts';

testScenarios({
  'a new stack that takes its network, role, image and log group from the account': {
    arrange(setup, isFaulty) {
      if (isFaulty) setup.account.logGroups.length = 0;
    },
    fault: { result: 'fails', says: /TASK-LACKS: Log group \/shop\/web/ },
  },
  'an unchanged stack that has its own repository': {
    arrange({ account, template }) {
      const Properties = { RepositoryName: 'shop' };
      template.Resources.Images = { Type: 'AWS::ECR::Repository', Properties };
      account.stacks['web'] = { template, ids: { Images: 'shop' } };
      account.services.push({ serviceName: 'Service' });
    },
  },
});
