import { parseServiceHost, UserError } from '../../base/common/index.ts';

/**
 * Returns the origin of an emulator's URL, or undefined for `default`.
 *
 * @throws UserError `InvalidOption`, which does not quote the URL, because it may hold a password
 */
export function parseAwsEndpoint(text: string): string | undefined {
  if (text === 'default') return undefined;
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url === undefined || !/^https?:$/.test(url.protocol)) throw reject('is not an HTTP URL');
  if (url.href !== `${url.origin}/`) throw reject('must not have a user name, path or query');
  const hostname = url.hostname.replace(/\.$/, '');
  if (parseServiceHost(hostname) !== undefined || /\.aws$|^169\.254\./.test(hostname))
    throw reject('is an address of AWS, not of an emulator');
  return url.origin;
}

function reject(problem: string): UserError {
  return new UserError('InvalidOption', `--aws-endpoint ${problem}`, {
    hint: 'Specify the URL of your emulator, such as http://localhost:4566, or "default" to run one in a container.',
  });
}
