import type { StackResult } from '../result/index.ts';
import type { RenderContext } from './render-context.ts';
import { sanitizeText } from './text.ts';

/** Shows each user pool once, with the last stack that uses it. */
export function renderSignIn(
  stack: StackResult,
  all: readonly StackResult[],
  { paint }: RenderContext,
): string[] {
  const later = all.slice(all.indexOf(stack) + 1).flatMap(({ signIn = [] }) => signIn);
  return (stack.signIn ?? [])
    .filter(({ userPoolId }) => later.every((one) => one.userPoolId !== userPoolId))
    .flatMap(({ logicalId, url, domains, username, password, groups }) => {
      const member = groups.length > 0 ? `, in ${groups.join(', ')}` : '';
      return [
        `${paint.faint('Sign in')}  ${sanitizeText(`as ${username} with ${password} (test user of ${logicalId}${member})`)}`,
        `  A browser SDK needs ${url} as its endpoint (Amplify: userPoolEndpoint)${domains.length > 0 ? '. Its hosted page has no HTTPS' : ''}`,
      ];
    });
}
