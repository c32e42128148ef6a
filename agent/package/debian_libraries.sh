# shellcheck shell=bash
# Fetches and compiles Debian 12's libraries without root. The caller sets `arch` (apt's architecture), `root` (where the libraries
# go), `work` (a folder for apt's state) and `jobs`. The functions unpack and compile in the current folder.

# This apt has a state of its own. It uses the machine's Debian mirrors, but may fetch sources and another architecture.
own_apt() {
  "${apt_program:-apt-get}" -qq -o Dir::State="$work/apt" -o Dir::State::status=/dev/null -o Dir::Cache="$work/apt" \
    -o Dir::Etc::SourceList="$work/apt/sources.list" -o Dir::Etc::SourceParts=- -o APT::Sandbox::User="$(id -un)" \
    -o APT::Architecture="$arch" -o APT::Architectures="$arch" -o Acquire::Languages=none -o Acquire::Retries=3 "$@"
}

update_package_lists() {
  mkdir -p "$work/apt/lists/partial"
  # shellcheck disable=SC2016  # apt expands these
  apt-get indextargets --no-release-info --format '$(REPO_URI) $(RELEASE)' 'Created-By: Packages' 'Component: main' |
    awk '$1 ~ /debian(-security)?[^\/]*\/?$/ && $2 ~ /^bookworm(-updates|-security)?$/ {
      key = "[signed-by=/usr/share/keyrings/debian-archive-keyring.gpg]"
      print "deb", key, $0, "main"; print "deb-src", key, $0, "main" }' | sort -u >"$work/apt/sources.list"
  if [[ ! -s $work/apt/sources.list ]]; then
    echo "apt has no source of Debian 12 (bookworm); build the packages on a machine or in a container with that system" >&2
    exit 2
  fi
  own_apt update
}

# note_library NAME VERSION LICENCE_FILE
note_library() {
  local versions=$root/licences/VERSIONS
  install -D -m 644 "$3" "$root/licences/$1"
  { grep -sv "^$1 " "$versions" || true; echo "$1 $2"; } | sort -o "$versions"
}

# unpack_packages PACKAGE...: unpacks binary packages into the root. The files get today's time, so that a build notices an update.
unpack_packages() {
  local name
  own_apt download "$@"
  for name in "$@"; do
    dpkg-deb --fsys-tarfile "$name"_*.deb | tar -x --touch -C "$root" --exclude='*.so' --exclude='*.so.*' --exclude=cmake
  done
}

# note_packages PACKAGE...: records the licences of unpacked binary packages.
note_packages() {
  local name source version
  for name in "$@"; do
    read -r source version < <(dpkg-deb --show --showformat '${source:Package} ${source:Version}\n' "$name"_*.deb)
    note_library "$source" "$version" "$root/usr/share/doc/$name/copyright"
  done
  cp -rL /usr/share/common-licenses "$root/licences"  # Debian's copyright files refer to these texts
}

# note_installed PACKAGE: records the licence of a package of this machine that becomes part of the programs.
note_installed() {
  local source version
  read -r source version < <(dpkg-query -W -f '${source:Package} ${source:Version}\n' "$1")
  note_library "$source" "$version" "/usr/share/doc/$1/copyright"
}

# fetch_source NAME: a mirror can lack the sources of a security update. The newest version that it has is then taken, and
# `warn_of_old_sources` names it after every build.
fetch_source() {
  local versions version
  mapfile -t versions < <(apt_program=apt-cache own_apt showsrc --only-source "$1" | awk '$1 == "Version:" { print $2 }' | sort -ruV)
  rm -f "$root/outdated/$1"
  for version in "${versions[@]}"; do
    if own_apt source --download-only --only-source "$1=$version" &>"$work/last.log"; then
      [[ $version != "${versions[0]}" ]] || return 0
      mkdir -p "$root/outdated"
      echo "$1 $version is linked in, because the mirror lacks the source of ${versions[0]}" >"$root/outdated/$1"
      return
    fi
    rm -f "$1"_*.dsc
  done
  cat "$work/last.log" >&2
  exit 1
}

warn_of_old_sources() {
  [[ ! -d $root/outdated ]] || find "$root/outdated" -type f -exec sed "s|.*|Warning: &; use another mirror, and remove $root|" {} + >&2
}

# unpack_source NAME: the source with Debian's patches, in the folder NAME.
unpack_source() {
  fetch_source "$1"
  dpkg-source -q --no-check --extract "$1"_*.dsc "$1" >/dev/null  # apt has checked the files
  [[ ! -f $1/debian/copyright.in ]] || cat "$1/debian/copyright.in" "$1/LICENSING" >"$1/debian/copyright"  # as libxcrypt's build does
  note_library "$1" "$(dpkg-parsechangelog -l "$1/debian/changelog" -S Version)" "$1/debian/copyright"
}

# quietly COMMAND...: prints the end of the command's output only if it fails.
quietly() {
  "$@" >"$work/last.log" 2>&1 || { tail -n 40 "$work/last.log" >&2; exit 1; }
}

# compile FOLDER CMAKE_OPTION...: builds a static library with the options in the array `flags`, and installs it in `libdir` of the root.
# Debian's sources are older than C23, and some ask for policies that CMake 4 no longer has.
compile() {
  quietly cmake -S "$1" -B "$1/built" -G Ninja --toolchain "$root/toolchain.cmake" -DCMAKE_BUILD_TYPE=None -DBUILD_SHARED_LIBS=OFF \
    -DCMAKE_{C,CXX}_COMPILER_LAUNCHER=ccache -DCMAKE_{C,CXX}_FLAGS="${flags[*]}" \
    -DCMAKE_C_STANDARD=17 -DCMAKE_POLICY_VERSION_MINIMUM=3.10 -DCMAKE_INSTALL_PREFIX=/usr -DCMAKE_INSTALL_LIBDIR="$libdir" "${@:2}"
  DESTDIR=$root quietly cmake --build "$1/built" -j "$jobs" --target install
}

compile_re2() {
  make -s -C re2 REBUILD_TABLES=1 re2/{perl_groups,unicode_casefold,unicode_groups}.cc  # Debian's source lacks generated files
  note_installed unicode-data
  compile re2 -DRE2_BUILD_TESTING=OFF
  mkdir -p "$root/usr/$libdir/pkgconfig"
  sed -e 's|@includedir@|/usr/include|' -e "s|@libdir@|/usr/$libdir|" re2/re2.pc >"$root/usr/$libdir/pkgconfig/re2.pc"
}

compile_protobuf() {
  compile protobuf -Dprotobuf_BUILD_{TESTS,PROTOC_BINARIES}=OFF
}
