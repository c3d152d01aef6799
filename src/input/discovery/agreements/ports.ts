// Compares a port of a container with the ports in the source.

import type { ContainerTerms, Disagreement, SourceChange, SourceLine } from './model.ts';
import { listReplacements } from './replacement.ts';

const LISTENS =
  /listen|(?<![a-z])port|(http|server|app|default)port|bind|addr|serve|\brun\b|(['" *+]|0\.0\.0\.0):\d|\s-p\b/i;
/** Such a line names a port without opening it. */
const DESCRIBES = /^(EXPOSE|HEALTHCHECK)\b|\/\/(localhost|127\.0\.0\.1)/;
const UNRELATED =
  /\/\/(?!localhost)[a-z][\w.-]*:\d+|(console|log\w*|fmt)\.(log|info|print).*|^(print|echo).*|timeout\W*\d+/gi;

export function comparePort(
  old: string,
  next: string,
  { before, after, added }: SourceChange,
  { command, terms, hasEnvironmentFiles }: ContainerTerms,
): Pick<Disagreement, 'found' | 'at'> | undefined {
  const has = (text: string, port: string) => new RegExp(`(?<![\\w.])${port}(?![\\w.])`).test(text);
  const select = (lines: readonly SourceLine[], port: string) =>
    lines.filter(({ text }) => has(text.replace(UNRELATED, ''), port));
  const listens = ({ text }: SourceLine) => LISTENS.test(text) && !DESCRIBES.test(text);
  const describes = ({ text }: SourceLine) => DESCRIBES.test(text);
  if (has(command, next) || select(after, next).some(listens)) return undefined;
  if (!select(added, next).every(describes)) return undefined;
  const agreed = select(before, old).filter(listens);
  const kept = select(after, old).find(agreed.length > 0 ? listens : describes);
  const isAgreed =
    agreed.length > 0 ||
    (select(before, old).some(describes) && !select(after, next).some(describes));
  const result =
    kept && isAgreed
      ? { found: old, at: kept }
      : listReplacements(agreed, added, /\b\d{2,5}\b/g, (port) => port === old)[0];
  if (result === undefined || result.found === next) return undefined;
  // A variable overrides a default, but not a number in the call that opens the port.
  const isFixed = new RegExp(`listen\\w*\\(["':]*${result.found}\\b`, 'i').test(result.at.text);
  const isPassed = terms.some(
    ({ kind, value, role }) =>
      kind === 'variable' &&
      (has(role, next) || (/^((APP|HTTP|SERVER)_)?PORT$/.test(value) && !/^"?\d+"?$/.test(role))),
  );
  return isFixed || !(isPassed || hasEnvironmentFiles) ? result : undefined;
}
