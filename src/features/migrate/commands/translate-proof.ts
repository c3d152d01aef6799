import { maskOutput } from '../../../base/common/index.ts';
import type { FindingResult } from '../../../output/result/index.ts';
import { type CommonOptions, createWorkspace, runDeploy } from '../../internal/index.ts';
import { type ProofStep, START_PARAMETER, type TranslatedService } from '../index.ts';

/** Creates the stack in memory with zero tasks, and then updates it to the minimum size. */
export async function proveTemplate(
  model: TranslatedService,
  template: { readonly file: string; readonly text: string },
  options: Pick<CommonOptions, 'region' | 'account' | 'scenario'>,
): Promise<readonly ProofStep[]> {
  const workspace = createWorkspace();
  const steps: ProofStep[] = [];
  let earlier: readonly FindingResult[] = [];
  for (const desiredTasks of [0, model.scaling.minSize]) {
    const { result } = await runDeploy(workspace, {
      ...findEnvironment(model),
      ...options,
      target: template.file,
      templateBody: template.text,
      stackName: 'translation',
      parameterOverrides: { [START_PARAMETER]: String(desiredTasks > 0) },
      capabilities: ['CAPABILITY_IAM'],
      runtime: 'simulation',
      invent: true,
      predict: false,
    });
    const found = result.diagnosis.filter(({ severity }) => severity !== 'note');
    const findings = found
      .filter((finding) => countSimilar(found, finding) > countSimilar(earlier, finding))
      .map(({ code, severity, title }) => ({ code, severity, title: redact(title, model) }));
    earlier = found;
    const runningTasks = result.stacks[0]?.services[0]?.runningCount ?? 0;
    steps.push({ desiredTasks, runningTasks, verdict: result.verdict, findings });
    if (result.verdict !== 'stable') break;
  }
  return steps;
}

function countSimilar(findings: readonly FindingResult[], finding: FindingResult): number {
  const toKey = ({ code, severity, logicalId, where }: FindingResult) =>
    [code, severity, logicalId, where?.path].join();
  return findings.filter((other) => toKey(other) === toKey(finding)).length;
}

/** Roles and certificates work only in their own account and Region. */
function findEnvironment({ taskRole, loadBalancer }: TranslatedService) {
  const arns = [loadBalancer.certificate, loadBalancer.webAcl, taskRole].flatMap((value) =>
    typeof value === 'string' ? [value.split(':')] : [],
  );
  const [region, account] = [3, 4].map((index) => arns.map((arn) => arn[index]).find(Boolean));
  return { ...(region && { region }), ...(account && { account }) };
}

/** Shorter values would also match ordinary words and numbers. */
const MIN_REDACTED_LENGTH = 6;

export function redact(text: string, { container }: TranslatedService): string {
  const values = container.environment.flatMap(({ value }) =>
    typeof value === 'string' && value.length >= MIN_REDACTED_LENGTH ? value : [],
  );
  return maskOutput(text, values);
}
