import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonObject } from '../../src/base/common/index.ts';
import { validateResourceRequest } from '../../src/cloudformation/resources/index.ts';

/** The expected error message and path. Both are omitted for a valid request. */
export type Row = readonly [rule: string, properties: JsonObject, error?: string, at?: string];

/** Registers one test per row. */
export function testRows(all: { readonly [typeName: string]: readonly Row[] }): void {
  for (const [typeName, rows] of Object.entries(all)) {
    for (const [rule, properties, error, at] of rows) {
      test(`${typeName}, ${rule}: ${error ?? 'accepted'}`, () => {
        const found = validateResourceRequest(typeName, properties).map(({ message, path }) => {
          return { message, at: path.join('/') };
        });
        assert.deepEqual(found, error === undefined ? [] : [{ message: error, at }]);
      });
    }
  }
}
