/** Determines the migration to which a generated file belongs. */

import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { UserError } from '../../../base/common/index.ts';
import { join } from '../../../base/host/index.ts';
import { readText } from '../../internal/index.ts';
import type { AdoptionManifest, AnyInventory, Handoff, RebuildManifest } from '../index.ts';
import { readDocumentWithoutValues, VALUES_FILE } from './documents.ts';
import { type Owner, readRecordedOwner } from './write-files.ts';

type Document = AnyInventory | Handoff | AdoptionManifest | RebuildManifest;

/** An owner that an earlier run can have recorded under another name, before it knew the stack's. */
export type Claim = Owner & { readonly formerName?: string | undefined };

const MANIFEST = 'manifest.json';

export function getOwner(document: Document): Owner {
  if (document.kind === 'rebuild') {
    const { account, region, appRunner } = document.migration;
    return { name: appRunner.name, account, region, root: 'rebuild' };
  }
  const { account, region } = document;
  if (document.kind === 'adoption') {
    const { app, env, stackSet = `${app}-${env}` } = document;
    return { name: stackSet, account, region, root: 'adoption' };
  }
  if (document.kind === 'handoff')
    return { name: `${document.app}-${document.env}`, account, region };
  const { copilot, rebuild, services } = document;
  const service = services[0]?.Service.ServiceName ?? '';
  return { name: copilot && !rebuild ? `${copilot.app}-${copilot.env}` : service, account, region };
}

/** Returns the owner of an existing file, if that is known to be another one. */
export function findOtherOwner(directory: string, name: string, own: Claim): Owner | undefined {
  const found = existsSync(join(directory, name)) ? findOwner(directory, name) : undefined;
  const names = [own.name, own.formerName ?? []].flat();
  return found && !names.some((name) => isSameOwner(found, { ...own, name })) ? found : undefined;
}

/**
 * Returns the directory to print for a root: one that it already has, or else an unused one.
 *
 * @param earlier - The directory that earlier releases printed.
 */
export function chooseDirectory(owner: Owner, name: string, earlier: string): string {
  const qualified = `${name}-${owner.account}-${owner.region}`;
  const existing = [name, qualified, earlier].find((directory) => {
    const manifest = findDocument(join(directory, MANIFEST));
    return manifest && isSameOwner(getOwner(manifest), owner);
  });
  return existing ?? (existsSync(join(name, MANIFEST)) ? qualified : name);
}

function isSameOwner(a: Owner, b: Owner): boolean {
  const keys = ['name', 'account', 'region'] as const;
  const [one, other] = [a.source, b.source];
  // An assembly needs the name of a stack only if several have a service.
  const isSameSource =
    !one || !other || [other, dirname(other)].includes(one) || dirname(one) === other;
  return (
    a.root === b.root &&
    isSameSource &&
    keys.every((key) => !a[key] || !b[key] || a[key] === b[key])
  );
}

function findOwner(directory: string, name: string): Owner | undefined {
  const path = join(directory, name);
  const manifest = findDocument(join(directory, MANIFEST));
  const isListed =
    manifest && 'files' in manifest && (name === VALUES_FILE || name in manifest.files);
  const document = isListed ? manifest : findDocument(path);
  return document ? getOwner(document) : (readRecordedOwner(directory, name) ?? readHeading(path));
}

/** Returns undefined for a missing or edited document, and for any other file. */
export function findDocument(path: string): Document | undefined {
  const kinds = ['inventory', 'environment-inventory', 'handoff', 'adoption', 'rebuild'] as const;
  try {
    return existsSync(path) ? readDocumentWithoutValues(path, ...kinds) : undefined;
  } catch (error) {
    if (error instanceof UserError) return undefined;
    throw error;
  }
}

/** The reports and decisions templates of earlier releases name their owner only in their text. */
function readHeading(path: string): Owner | undefined {
  const text = readText(path, 'Specify another path with --out.').replaceAll('\\', '');
  const [, name] =
    /^## Stack (\S+) \(environment\)/m.exec(text) ??
    /^# (?:Migration of|Translation of|Decisions for) ([\w-]+)/.exec(text) ??
    [];
  const [, account, region] = /^Read from account (\S+) in (\S+)/m.exec(text) ?? [];
  return name ? { name, account, region } : undefined;
}
