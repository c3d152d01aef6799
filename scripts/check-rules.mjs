// Lists each rule in docs/contributing/specification with the passing tests that cite it by number.
// Fails if a rule marked "yes" has no such test. The arguments are files of `dist/test-titles/`.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const RULES_DIR = fileURLToPath(new URL('../docs/contributing/specification', import.meta.url));
const RULE = /(?:\d{1,2}\.\d{1,3}|[A-Z]\d{1,2})/.source;
const RULE_ROW = new RegExp(`^\\| (${RULE}) +\\|.*\\|([^|\\n]+)\\|$`, 'gm');
const CITATION = new RegExp(`(?<![\\w.])(${RULE})(?: to (${RULE}))?(?![\\w.]*\\d)`, 'g');
const MAX_TESTS_SHOWN = 3;

const titles = process.argv.slice(2).flatMap((file) => readFileSync(file, 'utf8').split('\n'));
process.stdout.write([...reportRules(readRules(), titles)].join(''));

function* reportRules(rules, passed) {
  const numbers = [...rules.keys()];
  const tests = new Map(numbers.map((number) => [number, []]));
  for (const title of passed) {
    for (const number of findCitations(title, numbers)) tests.get(number)?.push(title);
  }
  const untested = [];
  for (const [number, status] of rules) {
    const names = tests.get(number);
    if (names.length === 0 && status.startsWith('yes')) untested.push(number);
    yield `${number.padEnd(6)} ${names.length > 0 ? formatTestNames(names) : status}\n`;
  }
  const tested = [...tests.values()].filter((names) => names.length > 0).length;
  const exempt = rules.size - tested - untested.length;
  yield `\n${rules.size} rules: ${tested} tested, ${exempt} not fully simulated, ${untested.length} missing a test\n`;
  if (untested.length === 0) return;
  yield `Missing a test: ${untested.join(' ')}\n`;
  process.exitCode = 1;
}

/** Maps each rule number to its "Simulated" column, in numeric order. */
function readRules() {
  const rules = readdirSync(RULES_DIR, { recursive: true })
    .filter((name) => name.endsWith('.md'))
    .flatMap((name) => [...readFileSync(join(RULES_DIR, name), 'utf8').matchAll(RULE_ROW)])
    .map(([, number, status]) => [number, status.trim()]);
  const { compare } = new Intl.Collator('en', { numeric: true });
  return new Map(rules.sort(([a], [b]) => compare(a, b)));
}

function formatTestNames(names) {
  const hidden = names.length - MAX_TESTS_SHOWN;
  return names.slice(0, MAX_TESTS_SHOWN).join(' · ') + (hidden > 0 ? ` and ${hidden} more` : '');
}

/** Finds the rule numbers in a test name, expanding ranges such as `P5 to P9`. */
function findCitations(testName, numbers) {
  return [...testName.matchAll(CITATION)].flatMap(([, first, last]) =>
    last === undefined ? [first] : numbers.filter((number) => isInRange(number, first, last)),
  );
}

function isInRange(number, first, last) {
  const [rule, from, to] = [number, first, last].map(parseRuleNumber);
  const isSameSection = rule.section === from.section && rule.section === to.section;
  return isSameSection && rule.index >= from.index && rule.index <= to.index;
}

/** `4.12` is rule 12 of section 4, and `F12` is rule 12 of section F. */
function parseRuleNumber(number) {
  const [, section, index] = /^([A-Z]|\d+)\.?(\d+)$/.exec(number);
  return { section, index: Number(index) };
}
