// Each value that the command reader calls known is the one that Bash or Make passes to a stub.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { chmodSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { nextInt, seedRandom } from '../../src/base/common/index.ts';
import { listProjectCommands } from '../../src/input/discovery/commands/index.ts';
import { UNKNOWN } from '../../src/input/images/index.ts';
import { writeFiles } from '../integration/check/sample-project.ts';
import { createTempDir } from '../support/command.ts';
import { listSeeds, SEEDS } from '../support/seeds.ts';

// One construct to a line. `§` is `$`, `¶` a line break and `→` a tab. `Ⓥ` is a variable, `Ⓝ` a
// number, `Ⓦ` a word, `Ⓣ` a test, `Ⓢ` a statement and `Ⓕ` a name that is unique to the construct.
type Grammar = Readonly<Record<string, string>>;

const BASH: Grammar = {
  'Ⓦ': String.raw`Ⓝ
    Ⓝ
    "§Ⓥ"
    "§{Ⓥ:-Ⓝ}"
    "§{Ⓥ-Ⓝ}"
    "§{Ⓥ:+Ⓝ}"
    "§{Ⓥ+Ⓝ}"
    "§{Ⓥ:=Ⓝ}"
    "§{Ⓥ%Ⓝ}"
    "§{Ⓥ#"?"}"
    "§{Ⓥ/Ⓝ/&Ⓝ}"
    "§{Ⓥ:1}"
    §{#Ⓥ}
    §((Ⓥ++))
    §[Ⓝ+1]
    §"Ⓝ"
    §'\x31'
    §(echo -e '\x32')
    §(printf %s Ⓝ Ⓝ)
    §(if Ⓣ; then echo Ⓝ; exit; fi; echo Ⓝ)
    §(Ⓣ && echo Ⓝ || echo Ⓝ)
    §(Ⓣ && echo Ⓝ)`,
  'Ⓣ': `true
    false
    grep -q A values.txt
    grep -q Z values.txt
    [ "§Ⓥ" = Ⓝ ]
    [ -z "§Ⓥ" ]
    [[ §Ⓥ == "*" ]]
    [[ §Ⓥ == 1 || §Ⓥ == 2 ]]
    (( Ⓥ > Ⓝ ))`,
  'Ⓢ': `Ⓥ=Ⓦ
    Ⓥ=Ⓦ
    Ⓥ=Ⓦ; Ⓥ=Ⓦ
    Ⓥ+=Ⓝ
    Ⓥ=Ⓝ true
    export Ⓥ=Ⓝ Ⓥ="§Ⓥ"
    command export Ⓥ=Ⓝ
    export §(cat values.txt)
    declare Ⓥ
    declare -i Ⓥ=1+Ⓝ
    declare -n Ⓕ=Ⓥ; Ⓕ=Ⓝ
    declare -A Ⓕ=([0]=Ⓝ); Ⓥ=§{Ⓕ[0]}
    Ⓕ=(1 2); unset 'Ⓕ[0]'; Ⓥ=§{Ⓕ[0]}
    Ⓕ=(1 2); Ⓕ=3; Ⓥ=§{Ⓕ[1]}
    unset Ⓥ
    unset -f Ⓥ
    let Ⓥ=Ⓝ
    (( Ⓥ += Ⓝ ))
    read -r Ⓥ <<< Ⓝ
    read -r "§(cut -c1 values.txt)" <<< Ⓝ
    printf -v Ⓥ %s Ⓝ
    OPTIND=1; getopts 7 Ⓥ -7
    eval Ⓥ=Ⓝ
    eval "§(cat values.txt)"
    source ./values.txt
    source ./values.env
    source <(echo Ⓥ=Ⓝ)
    echo Ⓥ=Ⓝ > other.txt; . ./other.txt
    set Ⓝ Ⓝ; shift §((1)); Ⓥ=§1
    set -- 1 2; IFS=0; Ⓥ="§*"; unset IFS
    ( Ⓢ )
    { Ⓢ; } | cat
    Ⓣ && { Ⓢ; }
    Ⓣ || { Ⓢ; }
    Ⓣ && Ⓥ=Ⓝ || Ⓥ=Ⓝ
    if Ⓣ; then Ⓢ; else Ⓢ; fi
    case §Ⓥ in 1) Ⓢ;; *) Ⓢ;; esac
    case 1 in 1) Ⓢ;& 2) Ⓢ;; esac
    for Ⓥ in Ⓝ Ⓝ; do Ⓢ; done
    for Ⓥ in §(seq 0); do Ⓢ; done
    for i in {1..3}; do Ⓥ+=Ⓝ; done
    for ((A=0; A<2; A++)); do :; done
    for i in 1 2; do Ⓢ; if Ⓣ; then break; fi; Ⓢ; done
    for i in 1 2; do Ⓢ; Ⓣ && continue; Ⓢ; done
    for i in 1 2; do for j in 1; do break 2; done; Ⓢ; done
    while read -r i; do Ⓥ=§Ⓥ; Ⓢ; done < <(seq 3)
    Ⓕ() { local Ⓥ=Ⓝ; Ⓢ; }; Ⓕ
    Ⓕ() { Ⓢ; Ⓣ && return; Ⓢ; }; time Ⓕ
    Ⓕ() { Ⓢ; }; §(echo Ⓕ | cat)
    if Ⓣ; then Ⓕ() { Ⓢ; }; else Ⓕ() { Ⓢ; }; fi; Ⓕ
    trap 'Ⓥ=Ⓝ' ERR; false; trap - ERR
    shopt -s lastpipe; echo Ⓝ | read -r Ⓥ`,
};

const MAKE: Grammar = {
  'Ⓦ': `Ⓝ
    §(Ⓥ)
    §(or ,,Ⓝ)
    §(if §(Ⓥ),Ⓝ,Ⓝ)
    §(subst Ⓝ,Ⓝ,§(Ⓥ))
    §(filter Ⓝ,§(Ⓥ))
    §(lastword §(Ⓥ))
    §(shell echo Ⓝ)`,
  'Ⓣ': `ifdef Ⓥ
    ifeq (§(Ⓥ),Ⓝ)
    ifeq (§(wildcard values.txt),)
    ifneq (§(wildcard values.txt),)`,
  'Ⓢ': `Ⓥ = Ⓝ
    Ⓥ := Ⓦ
    export Ⓥ ::= Ⓦ
    Ⓥ ?= Ⓝ
    Ⓥ += Ⓝ
    Ⓥ != echo Ⓝ
    override Ⓥ = Ⓝ
    override Ⓥ += Ⓝ
    undefine Ⓥ
    define Ⓥ¶Ⓝ¶endef
    override define Ⓥ :=¶Ⓦ¶endef
    Ⓕ = Ⓥ¶§(Ⓕ) = Ⓝ
    §(eval Ⓥ := Ⓝ)
    §(eval §(shell cat values.txt))
    §(foreach v,Ⓥ Ⓥ,§(eval §(v) = Ⓝ))
    define Ⓕ¶§(1) = Ⓝ¶endef¶§(eval §(call Ⓕ,Ⓥ))
    include values.txt
    -include values.env
    include val*.txt
    up-live: Ⓥ = Ⓝ
    up-live: Ⓥ := Ⓦ
    up-live: Ⓥ += Ⓝ
    %-live: Ⓥ = Ⓝ
    all: Ⓥ = Ⓝ
    all: private Ⓥ = Ⓝ
    up-live: Ⓕ¶Ⓕ:¶→§(eval Ⓥ = Ⓝ)
    Ⓣ¶Ⓢ¶endif
    Ⓣ¶Ⓢ¶else¶Ⓢ¶endif`,
};

const DEPLOY = 'aws cloudformation deploy --parameter-overrides "A=§{A}" "B=§{B}" "C=§{C}"';
const DATA = { 'values.txt': 'A=7\n', 'values.env': 'B=8\n', 'other.txt': 'C=9\n' };

function generate(start: string, grammar: Grammar, seed: number): string {
  const random = seedRandom(String(seed));
  const rules: Grammar = { ...grammar, 'Ⓥ': 'A\nB\nC', 'Ⓝ': '1\n2\n3\n4' };
  let count = 0;
  const expand = (text: string): string =>
    text.replaceAll('Ⓕ', `f${count++}`).replace(/[ⓋⓃⓌⓉⓈ]/g, (symbol) => {
      const options = rules[symbol]?.split(/\n */) ?? [];
      return expand(options[nextInt(random, options.length)] ?? '');
    });
  return expand(start).replaceAll('§', '$').replaceAll('¶', '\n').replaceAll('→', '\t');
}

function compare(t: TestContext, createFiles: (seed: number) => Record<string, string>): void {
  const cwd = writeFiles(createTempDir(t), { aws: '#!/bin/sh\nshift 3\nprintf "%s\\n" "$@"\n' });
  chmodSync(join(cwd, 'aws'), 0o755);
  const env = { PATH: `${cwd}:${process.env['PATH']}` };
  const seeds = listSeeds(SEEDS);
  let known = 0;
  const wrong = seeds.flatMap((seed) => {
    const scripts = createFiles(seed);
    const texts: Record<string, string> = { ...DATA, ...scripts };
    writeFiles(cwd, texts);
    const real = spawnSync('bash', ['--norc', 'up.sh'], { cwd, env, encoding: 'utf8' });
    assert.equal(real.status, 0, `SEED=${seed}: ${real.stderr}`);
    const { commands } = listProjectCommands({
      directory: cwd,
      paths: Object.keys(texts).sort(),
      unread: new Map(),
      read: (path) => texts[path],
    });
    const call = commands.find(({ words, entry }) => words[0] === 'aws' && entry.file === 'up.sh');
    const values = call?.words.slice(4).filter((word) => !word.includes(UNKNOWN));
    const passed = real.stdout.split('\n');
    known += values?.length ?? 0;
    return values?.every((value) => passed.includes(value))
      ? []
      : `SEED=${seed}: read ${values}, passed ${passed} ${JSON.stringify(scripts)}`;
  });
  assert.equal(
    wrong.length,
    0,
    [
      `${wrong.length} seeds failed`,
      ...wrong.sort((a, b) => a.length - b.length).slice(0, 20),
    ].join('\n'),
  );
  assert.ok(known >= Math.floor(seeds.length / 2), `Only ${known} values are known`);
}

test('a known value is the one that Bash passes', (t) => {
  compare(t, (seed) => ({ 'up.sh': generate(`A=Ⓝ B=Ⓝ C=Ⓝ¶Ⓢ¶Ⓢ¶Ⓥ=Ⓦ¶${DEPLOY}`, BASH, seed) }));
});

test('a known value is the one that Make passes', (t) => {
  compare(t, (seed) => ({
    'up.sh': ['make -s all', 'make -s all A=5', 'C=6 make -s all'][seed % 3] ?? '',
    Makefile: generate(
      `A = Ⓝ¶B := Ⓝ¶C ?= Ⓝ¶Ⓢ¶Ⓢ¶Ⓢ¶all: up-live¶up-${seed % 2 ? '%' : 'live'}:¶→${DEPLOY}¶`,
      MAKE,
      seed,
    ),
  }));
});
