// Measures `simulate()` in a warm process, compares it with the CDK's synthesis of the same stack,
// and measures the heap over many calls.
import assert from 'node:assert/strict';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { getHeapCodeStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { ROOT } from '../../test/support/root.ts';
import {
  type Cases,
  createDirectory,
  getCount,
  getRuns,
  measureCall,
  measureInTurns,
  report,
} from './harness.ts';
import { CLUSTER, createService, createTask } from './projects.ts';

// The CDK is a dependency of the test workspace.
const load = createRequire(join(ROOT, 'test/'));
const { App, Stack } = load('aws-cdk-lib');
const { ContainerImage } = load('aws-cdk-lib/aws-ecs');
const { ApplicationLoadBalancedFargateService } = load('aws-cdk-lib/aws-ecs-patterns');
const { simulate } = load('../dist/library/testing.cjs');

const WARM_UPS = 10;
const CALLS = getCount(500);
const Task = createTask({ Name: 'web', Image: 'nginx:1.27' });
const Service = createService({ Cluster: { Ref: 'Cluster' } });
const TEMPLATE = { Resources: { Cluster: CLUSTER, Task, Service } };

function createBalancedService(app: object): void {
  const stack = new Stack(app, 'Web');
  new ApplicationLoadBalancedFargateService(stack, 'Service', {
    taskImageOptions: { image: ContainerImage.fromRegistry('nginx:1.27') },
    minHealthyPercent: 100,
  });
}

async function simulateStable(input: object, options?: object): Promise<void> {
  assert.equal((await simulate(input, options)).verdict, 'stable');
}

setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc');
let app: { synth(): unknown };
const cases: Cases = {
  'simulate(), one service': () => measureCall(() => simulateStable(TEMPLATE)),
  'app.synth(), a load-balanced service with its VPC': () => {
    app = new App({ outdir: createDirectory() });
    createBalancedService(app);
    return measureCall(() => app.synth());
  },
  'creating its constructs': () => {
    // Older CDK versions do not validate templates, and synthesize faster.
    app = new App({ outdir: createDirectory(), builtinCloudFormationValidation: false });
    return measureCall(() => createBalancedService(app));
  },
  'app.synth() without validation': () => measureCall(() => app.synth()),
  'simulate() of that app': () => measureCall(() => simulateStable(app)),
};
await measureInTurns(getRuns(11), cases, WARM_UPS);
for (let call = 1; call <= CALLS; call += 1) {
  await simulateStable(TEMPLATE, { stackName: `stack-${call}` });
  if (call % 250 !== 0) continue;
  collectGarbage();
  // V8 keeps optimizing functions for about 1,000 calls, and stores their code in the heap.
  const code = getHeapCodeStatistics().code_and_metadata_size;
  report(`heap after ${call} calls`, (process.memoryUsage().heapUsed - code) / 2 ** 20, 'MiB');
  report(`code after ${call} calls`, code / 2 ** 20, 'MiB');
}
