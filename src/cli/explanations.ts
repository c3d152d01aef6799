import { loadFindingExplanations } from '../base/findings/index.ts';

/** Loads the explanation of each finding code without relative links, which break in a report. */
export function loadReportExplanations(): ReadonlyMap<string, string> {
  return new Map(
    [...loadFindingExplanations()].map(([code, markdown]) => [
      code,
      markdown.replace(/\[([^\]]+)\]\((?!https?:)[^)]*\)/g, '$1'),
    ]),
  );
}
