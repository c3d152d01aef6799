import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import { readLabel, toDnsLabel, toMetadata } from '../../../../src/runtime/kubernetes/names.ts';

const text = fc.oneof(fc.string({ size: 'large' }), fc.stringMatching(/^[aA_.-]{1,70}$/));

describe('Kubernetes names', () => {
  it('keeps a valid name, and keeps similar names apart', () => {
    assert.equal(toDnsLabel('web-1'), 'web-1');
    const names = ['web-1', 'Web-1', 'web_1', 'web--1', '-web-1', toDnsLabel('web_1')];
    assert.equal(new Set(names.map(toDnsLabel)).size, names.length);
  });

  it('maps any text to a DNS label, and to a label that can be read back', async () => {
    const property = fc.property(text, text, (key, value) => {
      assert.match(toDnsLabel(value), /^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/);
      const metadata = toMetadata({ [`x${key}`]: value });
      for (const part of Object.entries(metadata.labels).flat())
        assert.match(part, /^([a-z0-9]([-\w.]{0,61}[a-z0-9])?)?$/i);
      assert.equal(readLabel({ metadata }, `x${key}`), value);
    });
    await fc.assert(property, { seed: 1 });
  });
});
