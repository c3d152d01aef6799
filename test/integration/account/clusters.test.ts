import type { Item } from './account-state.ts';
import { type Setup, testScenarios } from './scenarios.ts';

const NO_INSTANCES = { result: 'fails', says: /NO-INSTANCES/ } as const;

const editCluster = ({ account }: Setup, changes: Item) =>
  Object.assign(account.clusters[0] ?? {}, changes);

function leaveFargate({ service, template }: Setup, capacity: Item = {}): void {
  delete service.LaunchType;
  Object.assign(service, capacity);
  delete service.NetworkConfiguration;
  const task = template.Resources.Task.Properties;
  Object.assign(task, { RequiresCompatibilities: ['EC2'], NetworkMode: 'bridge' });
}

function addInstance(setup: Setup, memory: number): void {
  const { handlers } = setup.account;
  const remainingResources = [
    { name: 'CPU', integerValue: 2048 },
    { name: 'MEMORY', integerValue: memory },
  ];
  editCluster(setup, { registeredContainerInstancesCount: 1 });
  handlers['ecs:ListContainerInstances'] = () => ({ containerInstanceArns: ['one'] });
  handlers['ecs:DescribeContainerInstances'] = () => ({
    containerInstances: [{ containerInstanceArn: 'one', remainingResources }],
  });
}

function setDefault(setup: Setup, capacityProvider: string | undefined): void {
  editCluster(setup, {
    capacityProviders: ['FARGATE', 'FARGATE_SPOT'],
    defaultCapacityProviderStrategy: capacityProvider ? [{ capacityProvider, weight: 1 }] : [],
  });
}

function deployEarlierVersion({ account, template, container }: Setup): void {
  account.stacks['web'] = { template: structuredClone(template) };
  account.services.push({ serviceName: 'Service' });
  container.Environment = [{ Name: 'VERSION', Value: '2' }];
}

const useProvider = (setup: Setup, CapacityProvider: string) =>
  leaveFargate(setup, { CapacityProviderStrategy: [{ CapacityProvider, Weight: 1 }] });

testScenarios({
  'a cluster that does not exist': {
    arrange: (setup, isFaulty) => editCluster(setup, isFaulty ? { status: 'INACTIVE' } : {}),
    fault: { result: 'fails', says: /Cluster not found/ },
  },
  'a cluster without instances': {
    arrange(setup, isFaulty) {
      leaveFargate(setup, { LaunchType: 'EC2' });
      setDefault(setup, 'FARGATE');
      if (!isFaulty) addInstance(setup, 1024);
    },
    fault: NO_INSTANCES,
  },
  'an instance that is too small': {
    arrange(setup, isFaulty) {
      leaveFargate(setup);
      addInstance(setup, isFaulty ? 256 : 1024);
    },
    fault: { result: 'fails', says: /NO-ROOM/ },
  },
  'a service that takes the default strategy of its cluster': {
    arrange(setup, isFaulty) {
      delete setup.service.LaunchType;
      setDefault(setup, isFaulty ? undefined : 'FARGATE');
    },
    fault: { result: 'fails', says: /Assign public IP is not supported/ },
  },
  'an update of a service with a public address in a cluster that also has instances': {
    arrange(setup) {
      delete setup.service.LaunchType;
      addInstance(setup, 4096);
      setDefault(setup, 'FARGATE');
      deployEarlierVersion(setup);
    },
  },
  'an update of a service that takes the default strategy': {
    arrange(setup) {
      delete setup.service.LaunchType;
      setDefault(setup, 'FARGATE_SPOT');
      deployEarlierVersion(setup);
    },
  },
  'an update of a service on instances that is older than the default strategy': {
    arrange(setup) {
      leaveFargate(setup);
      addInstance(setup, 4096);
      setDefault(setup, 'FARGATE');
      deployEarlierVersion(setup);
    },
  },
  'a capacity provider that the cluster lacks': {
    arrange(setup, isFaulty) {
      useProvider(setup, isFaulty ? 'large' : 'small');
      editCluster(setup, { capacityProviders: ['small'] });
    },
    fault: { result: 'fails', says: /Capacity provider large is not associated/ },
  },
  'a capacity provider that the template associates with the cluster': {
    arrange(setup) {
      useProvider(setup, 'large');
      setup.template.Resources.Providers = {
        Type: 'AWS::ECS::ClusterCapacityProviderAssociations',
        Properties: {
          Cluster: 'shared',
          CapacityProviders: ['large'],
          DefaultCapacityProviderStrategy: [],
        },
      };
      setup.template.Resources.Service.DependsOn = 'Providers';
    },
  },
});
