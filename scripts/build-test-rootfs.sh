#!/usr/bin/env bash
# Prints the path of a Debian root file system with the servers and runtimes from which the Docker
# tests build stand-ins for official images. Builds it on first use. Requires Debian 12 and root.
set -euo pipefail

PACKAGES=(
  base-files bash ca-certificates coreutils curl dash findutils grep haproxy hostname libc-bin
  mariadb-client-core mariadb-server mawk netbase nodejs openssl postgresql-15 python3 redis-server
  sed util-linux
)
PYTHON_PACKAGES=('moto[dynamodb,s3,ssm]==5.2.7' flask==3.1.2 flask-cors==6.0.1 hypercorn==0.18.0 defusedxml==0.7.1 pyjwt==2.10.1)
# Every daemon and node unpacks the archive, so it omits large files that no test uses: documentation,
# PostgreSQL's optional JIT compiler, and MariaDB's maintenance tools.
UNUSED=(
  ./usr/share/{doc,i18n,locale,man} ./var/{cache,lib}/apt
  './usr/lib/*/'{libLLVM,libz3}'*' ./usr/lib/postgresql/15/lib/{bitcode,'llvmjit*'}
  ./usr/bin/{'aria_*',innochecksum,'myisam*',perror,replace,resolve_stack_dump}
  ./usr/bin/mariadb-{binlog,check,conv,import,plugin,show,slap,tzinfo-to-sql,upgrade,waitpid}
)

cache=${XDG_CACHE_HOME:-$HOME/.cache}/overcast-cfn
archive=$cache/rootfs-$(sha256sum <"$0" | cut -c 1-12).tar

build() {
  root=$(mktemp -d "$cache/build.XXXXXX")
  trap 'rm -rf --one-file-system "$root"' EXIT
  chmod 755 "$root"
  # Uses this machine's package sources, and only unpacks: no maintainer script runs.
  mmdebstrap --variant=extract --skip=setup/mknod --include="${PACKAGES[*]}" \
    --aptopt="$(apt-config dump | grep -E '^Acquire::(https?::|Check-)' || true)" \
    bookworm "$root" "${SOURCES[@]}"
  python3 -m pip install --quiet --no-compile --no-warn-conflicts --only-binary=:all: --python-version 3.11 \
    --target "$root/usr/local/lib/python3.11/dist-packages" "${PYTHON_PACKAGES[@]}"
  # The official image has it in the same directory. Cognito needs none of its other dependencies.
  python3 -m pip install --quiet --no-compile --no-deps --target "$root/opt/ministack" ministack==1.5.33
  configure
  tar --create --file "$archive.part" --directory "$root" "${UNUSED[@]/#/--exclude=}" .
  mv "$archive.part" "$archive"
}

# Does the parts of the maintainer scripts that the servers need.
configure() {
  printf '%s\n' 'root:x:0:0::/root:/bin/sh' 'nobody:x:65534:65534::/:/bin/false' >"$root/etc/passwd"
  printf '%s\n' 'root:x:0:' 'nogroup:x:65534:' >"$root/etc/group"
  local id=990 user
  for user in haproxy mysql node postgres redis; do
    echo "$user:x:$id:$id::/tmp:/bin/sh" >>"$root/etc/passwd"
    echo "$user:x:$((id++)):" >>"$root/etc/group"
  done
  ln -s mawk "$root/usr/bin/awk"
  chroot "$root" ldconfig
  chroot "$root" python3 -m compileall -q -j 0 /usr/lib/python3.11 /usr/local/lib >/dev/null || true
}

SOURCES=()
for file in /etc/apt/sources.list /etc/apt/sources.list.d/debian.sources; do
  [[ ! -s $file ]] || SOURCES+=("$file")
done
mkdir -p "$cache"
exec 9>"$cache/lock"
flock 9
[[ -f $archive ]] || build >&2
echo "$archive"
