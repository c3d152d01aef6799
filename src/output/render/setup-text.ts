// The one step that ends a failed deployment in Docker.

import { quoteShellWord } from '../../base/common/index.ts';
import type { SetupStep } from '../result/index.ts';
import { sanitizeText, wrapText } from './text.ts';

/** The block and the command are neither indented nor wrapped, so that they can be pasted. */
export function renderSetupStep(step: SetupStep | undefined, width?: number): string[] {
  if (step === undefined) return [];
  const { obstacles, file, block, options, command } = step;
  const items = obstacles.flatMap(({ text, isGuess }) =>
    wrapText(`- ${text}${isGuess ? ' (a guess)' : ''}`, 0, width, 2),
  );
  const words = options.map(quoteShellWord).join(' ');
  const again = `${block ? 'Then run' : 'Run'} ${command ? 'this' : 'the command again'}`;
  // Without a setting or an option, the same command would fail again.
  const code = block || words ? (command ?? words) : undefined;
  return [
    '',
    'To run the application here:',
    ...items,
    ...(block
      ? [
          '',
          sanitizeText(`Add this at the end of ${file}:`),
          '',
          ...block.split('\n').map(sanitizeText),
        ]
      : []),
    '',
    ...(code
      ? [`${again}${command ? '' : ', with these options'}:`, sanitizeText(code)]
      : ['Then run the command again.']),
  ];
}
