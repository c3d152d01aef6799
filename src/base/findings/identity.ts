// What identifies a finding. No other file compares the codes of two findings.

import { isAppInput, isGuess, toValuePath } from '../common/index.ts';
import type { DeclaredNames, Finding, RawFinding } from './finding.ts';

/** The random part of a generated name, as opposed to a word of the same length. */
const NAME_SUFFIX = /-(?![A-Za-z][a-z]*\b)[A-Za-z0-9]{12}\b/g;

/** Removes the random parts from generated names, such as that of a nested stack. */
export function omitSuffixes(text: string): string {
  return text.replace(NAME_SUFFIX, '');
}

type Subject = Pick<Finding, 'stackName' | 'logicalId'> & { readonly code: string };

interface ListedStack {
  readonly stackName: string;
  readonly parent: string | null;
}

/** Identifies what a finding is about within one stack: its code and its resource. */
export function identifyInStack({ code, logicalId }: Omit<Subject, 'stackName'>): string {
  return `${code} ${logicalId}`;
}

/**
 * Identifies what a finding is about, in any run of any version.
 *
 * @param stacks - The stacks of its run. The name of a root stack has no generated part
 */
export function identifySubject(finding: Subject, stacks: readonly ListedStack[] = []): string {
  const { stackName } = finding;
  const isRoot = stacks.some((one) => one.stackName === stackName && one.parent === null);
  return `${isRoot ? stackName : omitSuffixes(stackName)}\n${identifyInStack(finding)}`;
}

/**
 * Identifies where a problem is, whatever the values there. It compares runs of one template,
 * such as the trial of a fix or of another placeholder.
 */
export function identifyProblem({ stackName, code, relation, logicalId, where }: Finding): string {
  const place = relation ?? `${logicalId} ${toValuePath(where?.path ?? [])}`;
  return `${omitSuffixes(stackName)} ${code} ${place}`;
}

/** Identifies what a reader has been told, so that an output can omit what it has already shown. */
export function identifyStatement(finding: Subject & Pick<Finding, 'severity' | 'title'>): string {
  const { severity, code, stackName, logicalId, title } = finding;
  return [severity, code, stackName, logicalId, title].join(' ');
}

/** One thing that is wrong. A finding that others were merged into has several. */
export interface Fault {
  /** The resource or the relation. */
  readonly owner: string | null;
  readonly place: string;
  /** The key, or the value. Null if the cause is unknown. */
  readonly key: string | null;
  readonly message: string;
  /** Set if the key is a rejected name, which no rename excuses. */
  readonly isVerbatim: boolean;
  readonly names: readonly DeclaredNames[];
  readonly rivals?: Finding['rivals'];
}

/** Lists what identifies a finding between versions of a template, besides its code and stack. */
export function listFaults(finding: RawFinding): readonly Fault[] {
  const faults = [...listOwnFaults(finding), ...(finding.merged ?? []).flatMap(listFaults)];
  return [...new Map(faults.map((one) => [`${one.owner} ${formatFault(one)}`, one])).values()];
}

/** Returns the data of a fault as text, for a comparison within one version. */
export function formatFault({ place, key, message }: Fault): string {
  return `${place} ${key ?? ''} ${message}`;
}

/** Whether all the faults are among the known ones, whichever resource they are reported for. */
export function areFaultsKnown(faults: readonly Fault[], known: readonly Fault[]): boolean {
  return faults.every((fault) => known.some((one) => formatFault(one) === formatFault(fault)));
}

/** Whether one of the faults has a word, such as a name or a port, in its key or message. */
export function mentionsWord(faults: readonly Fault[], word: string): boolean {
  return faults.some(({ key, message }) => `${key} ${message}`.split(/[\s,"[\]]/).includes(word));
}

function listOwnFaults(finding: RawFinding): readonly Fault[] {
  const { code, severity, logicalId, relation, where, site, key, message = '', rivals } = finding;
  const names = site?.names ?? [];
  const guesses = code === 'VALUE-INVENTED' ? (finding.restsOn?.filter(isGuess) ?? []) : [];
  // Such a warning asks for values, whichever errors they caused.
  if (!guesses.every(isAppInput)) {
    const general = { owner: null, place: '', message: '', isVerbatim: false, names };
    return guesses.map(({ input, name }) => ({ ...general, key: `${input} ${name}` }));
  }
  const path = toValuePath(where?.path ?? []).filter((step) => typeof step === 'string');
  const place = relation === undefined ? (site?.place ?? path.join('/')) : '';
  const common = {
    owner: relation ?? logicalId,
    place,
    message,
    isVerbatim: false,
    names,
    ...(rivals && { rivals }),
  };
  if (key !== undefined) {
    const keys = [key].flat();
    return (keys.length > 0 ? keys : [null]).map((one) => ({ ...common, key: one }));
  }
  if (relation !== undefined) return [{ ...common, key: '' }];
  const isVerbatim = severity === 'error' && site?.isLoneName === true;
  return [{ ...common, key: site?.value ?? '', isVerbatim }];
}
