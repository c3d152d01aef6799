import { isObject, type JsonObject } from '../../base/common/index.ts';
import { containsUnresolved } from '../resources/index.ts';
import { toConditionKeys, toPolicyValues } from './conditions.ts';
import { parseIamPolicy } from './snapshot.ts';
import { evaluatePolicies } from './statements.ts';

export interface LogWriter {
  /** Matches the service principals that deliver the logs. */
  readonly services: RegExp;
  /** Whether an account that AWS owns can deliver them instead. */
  readonly hasAccount: boolean;
}

/**
 * Whether a bucket policy may allow a service to write an object. Conditions, denials and
 * unresolved elements are assumed to allow it. In `arn`, `*` and `?` stand for unknown characters.
 */
export function mayAllowLogDelivery(model: JsonObject, writer: LogWriter, arn: string): boolean {
  const policy = parseIamPolicy('bucket policy', null, model);
  if (policy.statements?.some(({ Effect }) => typeof Effect !== 'string')) return true;
  const statements = policy.statements?.map(({ Condition: _ignored, ...elements }) =>
    Object.fromEntries(Object.entries(elements).filter(([, value]) => !containsUnresolved(value))),
  );
  const request = { action: 's3:PutObject', resources: [arn], context: toConditionKeys({}) };
  const { answer } = evaluatePolicies('Allow', [{ ...policy, statements }], request, (statement) =>
    mayNameWriter(statement, writer) ? 'maybe' : 'no',
  );
  return answer !== 'no';
}

function mayNameWriter({ Principal }: JsonObject, { services, hasAccount }: LogWriter): boolean {
  if (!isObject(Principal)) return true;
  const accounts = hasAccount ? /^(\*|\d+|arn:.*:root)$/ : /^\*$/;
  return (
    toPolicyValues(Principal['Service']).some((service) => services.test(service)) ||
    toPolicyValues(Principal['AWS']).some((account) => accounts.test(account))
  );
}
