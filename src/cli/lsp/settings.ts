import { getMember, type JsonValue } from '../../base/common/index.ts';

/** They come only from the client, so that no file of a project can make the server run code. */
export interface Settings {
  readonly synthesizeOnSave: boolean;
  readonly environment: string | undefined;
}

export const SECTION = 'overcast-cfn';
const DEBOUNCE_MS = 200;

/** A value of the wrong type gets the default. */
export function readSettings(section: JsonValue | undefined): Settings {
  const environment = getMember(section, 'environment');
  return {
    synthesizeOnSave: getMember(section, 'synthesizeOnSave') === true,
    environment: typeof environment === 'string' && environment !== '' ? environment : undefined,
  };
}

export function readDebounceMs(section: JsonValue | undefined): number {
  const value = getMember(section, 'debounceMs');
  return typeof value === 'number' && value >= 0 ? value : DEBOUNCE_MS;
}
