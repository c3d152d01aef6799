import type { CheckRequest } from '../../../deploy/requests/index.ts';

/** Reports progress. Anything that the reader must act on belongs in a plain note or the result. */
export function noteStep({ note }: CheckRequest, text: string): void {
  note?.(text, 'wait');
}
