// There are two authorities, as on AWS. The root signs databases, and no container trusts it by
// default. The public one signs caches and the emulator, and containers trust it. The root
// cross-signs the public one, so a client with `ca.pem` verifies every server.

import { generateKeyPair, randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { MINUTE_MS } from '../../../base/common/index.ts';
import { locateKey, saveKey } from '../../../base/store/index.ts';

/** A certificate and its private key, in PEM format. */
export interface Certificate {
  readonly certificate: string;
  readonly key: string;
}

export interface Authority extends Certificate {
  /** What a server sends after its own certificate. */
  readonly chain: string;
}

/** The key of the volume with the local certificate authority, and where containers mount it. */
export const TRUST_VOLUME = 'certificates';
export const TRUST_PATH = '/overcast-cfn/tls';
export const AUTHORITY_PATH = `${TRUST_PATH}/ca.pem`;

export const PUBLIC_TRUST_PATH = `${TRUST_PATH}/public`;

const ROOT = { file: 'ca', name: 'overcast-cfn local CA' };
const PUBLIC = { file: 'public', name: 'overcast-cfn local public CA' };
/** The file names under which OpenSSL looks for the authorities: the hashes of their names. */
export const AUTHORITY_HASH_NAME = 'f250b7a5.0';
export const PUBLIC_HASH_NAME = '8368c2fb.0';
const AUTHORITY_EXTENSIONS = [
  { name: 'basicConstraints', cA: true, critical: true },
  { name: 'keyUsage', keyCertSign: true, critical: true },
];
const DAY_MS = 24 * 60 * MINUTE_MS;

/** Where the certificates are. A throwaway state directory is outside the project, and has their keys too. */
export interface AuthorityPlace {
  readonly stateDir: string;
  readonly isEphemeral: boolean;
}

/** Reads the root authority of a state directory, and creates it on first use. */
export async function loadAuthority(place: AuthorityPlace): Promise<Authority> {
  const root = await loadCertificate(place, ROOT);
  // RDS also sends its root, which decides the error that a client without it reports.
  return { ...root, chain: root.certificate };
}

export async function loadPublicAuthority(
  place: AuthorityPlace,
  root: Certificate,
): Promise<Authority> {
  const own = await loadCertificate(place, PUBLIC);
  const signed = await createCertificate(PUBLIC.name, AUTHORITY_EXTENSIONS, root, own.key);
  return { ...own, chain: signed.certificate };
}

/** A certificate whose key is gone, as on another machine, is replaced. */
async function loadCertificate(
  { stateDir, isEphemeral }: AuthorityPlace,
  { file, name }: typeof ROOT,
): Promise<Certificate> {
  const directory = join(stateDir, 'tls');
  const path = join(directory, `${file}.pem`);
  const toKeyPath = (certificate: string): string =>
    isEphemeral ? join(directory, `${file}.key`) : locateKey(certificate);
  const certificate = existsSync(path) && readFileSync(path, 'utf8');
  if (certificate && existsSync(toKeyPath(certificate)))
    return { certificate, key: readFileSync(toKeyPath(certificate), 'utf8') };
  // An interrupted command can remove the directory while the key is generated. It must stay removed.
  if (file === ROOT.file) mkdirSync(directory, { recursive: true, mode: 0o700 });
  const created = await createCertificate(name, AUTHORITY_EXTENSIONS);
  // The key comes last, so that a killed command leaves no mismatched pair.
  writeFileSync(path, created.certificate, { mode: 0o600 });
  saveKey(toKeyPath(created.certificate), created.key);
  return created;
}

const DNS_NAME = 2;

export function issueCertificate(
  authority: Certificate,
  hosts: readonly string[],
): Promise<Certificate> {
  const extensions = [
    { name: 'keyUsage', digitalSignature: true, keyEncipherment: true, critical: true },
    { name: 'extKeyUsage', serverAuth: true },
    { name: 'subjectAltName', altNames: hosts.map((value) => ({ type: DNS_NAME, value })) },
  ];
  return createCertificate('overcast-cfn local server', extensions, authority);
}

/** Without an issuer, the certificate is self-signed. */
async function createCertificate(
  name: string,
  extensions: readonly object[],
  issuer?: Certificate,
  givenKey?: string,
): Promise<Certificate> {
  const { pki, md } = (await import('node-forge')).default;
  const key = givenKey ?? (await generateKey());
  const { n, e } = pki.privateKeyFromPem(key);
  const created = pki.createCertificate();
  const signer = issuer === undefined ? created : pki.certificateFromPem(issuer.certificate);
  created.publicKey = pki.setRsaPublicKey(n, e);
  created.serialNumber = `01${randomBytes(15).toString('hex')}`; // The prefix keeps it positive.
  // The clock of a daemon in a virtual machine can lag.
  created.validity.notBefore = new Date(Date.now() - DAY_MS);
  created.validity.notAfter = new Date(Date.now() + 3_650 * DAY_MS);
  created.setSubject([{ name: 'commonName', value: name }]);
  created.setIssuer(signer.subject.attributes);
  const keyIdentifier = signer.generateSubjectKeyIdentifier().getBytes();
  created.setExtensions([
    ...extensions,
    { name: 'subjectKeyIdentifier' },
    { name: 'authorityKeyIdentifier', keyIdentifier },
  ]);
  created.sign(pki.privateKeyFromPem(issuer?.key ?? key), md.sha256.create());
  return { certificate: pki.certificateToPem(created), key };
}

async function generateKey(): Promise<string> {
  const { privateKey } = await promisify(generateKeyPair)('rsa', {
    modulusLength: 2048,
    publicKeyEncoding: { type: 'spki', format: 'pem' },
    privateKeyEncoding: { type: 'pkcs8', format: 'pem' },
  });
  return privateKey;
}
