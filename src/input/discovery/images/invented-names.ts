// A stack name that no file states is a part of the deployed names, but is no evidence of a Dockerfile.

import { UNKNOWN } from '../../images/index.ts';

const [START, END] = ['\uE000', '\uE001'];
const MARKED = new RegExp(`${START}[^${END}]*${END}`, 'g');

export function markInventedName(name: string): string {
  return `${START}${name}${END}`;
}

/** Returns a text as it is deployed. */
export function revealInventedNames(text: string): string {
  return text.replace(MARKED, (marked) => marked.slice(1, -1));
}

/** Returns only what the project states about a text. */
export function hideInventedNames(text: string): string {
  return text.replace(MARKED, UNKNOWN);
}
