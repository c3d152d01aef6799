// Asks IAM's policy simulation, and keeps only the denials that hold for the real request.

import { coversAction, matchesGlob, matchResource } from '../../../aws/iam/index.ts';
import {
  filterObjects,
  isObject,
  type JsonObject,
  type JsonValue,
} from '../../../base/common/index.ts';
import { type AccountReader, type Aws, readAll } from '../../../base/sdk/index.ts';
import type { RoleAnswer } from '../../../deploy/checks/deploying-role/role-facts.ts';
import { decodePolicy, readManagedPolicy } from './roles.ts';

export type Question = Omit<RoleAnswer, 'decision'>;

interface Simulated {
  readonly question: Question;
  readonly decision: string | undefined;
  readonly isAllowedByBoundary: boolean;
  readonly isAllowedByOrganization: boolean;
  /** The condition keys that had their real values, in lowercase. */
  readonly knownKeys: readonly string[];
}

interface RolePolicies {
  readonly statements: readonly JsonObject[];
  readonly boundary: readonly JsonObject[];
}

/** Their requests go to one Region, whatever the Region of the stack. */
const GLOBAL_ACTION = /^(cloudfront|iam|route53):/;

/** A call evaluates each action on each resource, so it has the actions that share all of them. */
export async function simulateQuestions(
  reader: AccountReader,
  role: string,
  questions: readonly Question[],
): Promise<readonly Simulated[]> {
  const listArns = ({ action, passed_to }: Question) =>
    listUnique(
      questions.filter((one) => one.action === action && one.passed_to === passed_to).map(toArn),
    );
  const batches = new Map<string, Question[]>();
  for (const one of questions) {
    const key = JSON.stringify([one.action.split(':')[0], one.passed_to, listArns(one)]);
    batches.set(key, [...(batches.get(key) ?? []), one]);
  }
  const all = [...batches.values()].map((batch) => simulateBatch(reader, role, batch));
  return (await Promise.all(all)).flat();
}

async function simulateBatch(
  reader: AccountReader,
  role: string,
  batch: readonly Question[],
): Promise<readonly Simulated[]> {
  const { action = '', passed_to: service } = batch[0] ?? {};
  const context = {
    'aws:PrincipalArn': role,
    ...(!GLOBAL_ACTION.test(action) && { 'aws:RequestedRegion': reader.region }),
    ...(service !== undefined && { 'iam:PassedToService': service }),
  };
  const ResourceArns = listUnique(batch.map(toArn));
  const { EvaluationResults = [] } = await readAll(reader, 'iam', 'SimulatePrincipalPolicy', {
    PolicySourceArn: role,
    ActionNames: listUnique(batch.map((one) => one.action)),
    ResourceArns,
    ContextEntries: Object.entries(context).map(([ContextKeyName, value]) => ({
      ContextKeyName,
      ContextKeyType: 'string' as const,
      ContextKeyValues: [value],
    })),
  });
  return batch.map((question) => {
    const isAbout = (one: { readonly EvalResourceName?: string | undefined }) =>
      one.EvalResourceName === toArn(question);
    const results = EvaluationResults.filter((one) => one.EvalActionName === question.action);
    // The result of an action is the most restrictive one of its resources.
    const specific = results.flatMap((one) => one.ResourceSpecificResults ?? []).find(isAbout);
    const own = ResourceArns.length === 1 ? results[0] : results.find(isAbout);
    const boundary = (specific ?? own)?.PermissionsBoundaryDecisionDetail;
    const organization = (own ?? results[0])?.OrganizationsDecisionDetail;
    return {
      question,
      decision: specific?.EvalResourceDecision ?? own?.EvalDecision,
      isAllowedByBoundary: boundary?.AllowedByPermissionsBoundary !== false,
      isAllowedByOrganization: organization?.AllowedByOrganizations !== false,
      knownKeys: Object.keys(context).map((key) => key.toLowerCase()),
    };
  });
}

export async function readRolePolicies(
  reader: AccountReader,
  { RoleName, PermissionsBoundary }: Aws.Role,
): Promise<RolePolicies> {
  const [{ PolicyNames = [] }, { AttachedPolicies = [] }] = await Promise.all([
    readAll(reader, 'iam', 'ListRolePolicies', { RoleName }),
    readAll(reader, 'iam', 'ListAttachedRolePolicies', { RoleName }),
  ]);
  const readInline = async (PolicyName: string) =>
    (await reader.read('iam', 'GetRolePolicy', { RoleName, PolicyName })).PolicyDocument;
  const boundaryArn = PermissionsBoundary?.PermissionsBoundaryArn;
  const [boundary, ...documents] = await Promise.all([
    boundaryArn && readManagedPolicy(reader, boundaryArn),
    ...PolicyNames.map(readInline),
    ...AttachedPolicies.map(({ PolicyArn = '' }) => readManagedPolicy(reader, PolicyArn)),
  ]);
  return { statements: documents.flatMap(listStatements), boundary: listStatements(boundary) };
}

export function listStatements(document: string | undefined): readonly JsonObject[] {
  return filterObjects([decodePolicy(document)?.['Statement'] ?? []].flat());
}

/**
 * The simulation lacks generated names and most condition keys. Its denial therefore counts only if
 * no statement could decide otherwise for the real request.
 */
export function judgeAnswer(
  { question, decision, knownKeys, ...allowed }: Simulated,
  { statements, boundary }: RolePolicies,
): RoleAnswer['decision'] {
  if (decision === undefined) return 'unknown';
  if (decision === 'allowed') return 'allowed';
  const arn = toArn(question);
  const select = (all: readonly JsonObject[], effect: string) =>
    all.filter((one) => one['Effect'] === effect && coversAction(one, question.action));
  const isDecided = (one: JsonObject) =>
    !JSON.stringify(one).includes('${') &&
    listConditionKeys(one).every((key) => knownKeys.includes(key));
  // Outside IAM, a service can add a suffix to the ARN, as CloudWatch Logs does.
  const real = arn.startsWith('arn:') && arn.split(':')[2] === 'iam' ? arn : `${arn}*`;
  const isExact = !real.includes('*');
  const mayAllow = (one: JsonObject) => {
    const patterns = toTexts(one['Resource'] ?? '*').map((text) => text.replace(/\$\{.*\}/, '*'));
    const mayCover = patterns.some((text) =>
      matchesGlob(text.toLowerCase(), real.toLowerCase(), true),
    );
    return mayCover && !(isDecided(one) && (isExact || covers(one, real)));
  };
  const grants = select(statements, 'Allow');
  if (grants.length === 0 && decision === 'implicitDeny') return 'ungranted';
  if (decision === 'explicitDeny') {
    const denies = select([...statements, ...boundary], 'Deny');
    const isCertain = (one: JsonObject) => isDecided(one) && (isExact || covers(one, arn));
    const isCause = allowed.isAllowedByOrganization && denies.length > 0 && denies.every(isCertain);
    if (isCause || denies.some((one) => one['Condition'] === undefined && covers(one, arn)))
      return 'explicit';
  }
  if (!allowed.isAllowedByOrganization) return 'organization';
  if (decision !== 'implicitDeny') return 'unknown';
  if (!allowed.isAllowedByBoundary)
    return select(boundary, 'Allow').some(mayAllow) ? 'unknown' : 'boundary';
  return grants.some(mayAllow) ? 'unknown' : 'implicit';
}

/** Whether the statement is about every resource that the ARN can stand for. */
function covers(statement: JsonObject, arn: string): boolean {
  return 'Resource' in statement && matchResource(statement, arn) === 'yes';
}

export function listConditionKeys({ Condition }: JsonObject): readonly string[] {
  return filterObjects(Object.values(isObject(Condition) ? Condition : {}))
    .flatMap((keys) => Object.keys(keys))
    .map((key) => key.toLowerCase());
}

function toTexts(value: JsonValue | undefined): readonly string[] {
  return [value ?? []].flat().map(String);
}

function toArn({ arn, resource }: Question): string {
  return arn ?? resource;
}

function listUnique(texts: readonly string[]): string[] {
  return [...new Set(texts)].sort();
}
