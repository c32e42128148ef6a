# shellcheck shell=bash disable=SC2034,SC2154  # build_libraries shares these variables
# Tells build_libraries how to compile for macOS. zig brings the compiler, the linker and the system's headers.
host=aarch64-apple-darwin
tools=$root/bin/ cc=$root/bin/cc
flags+=(-g0)
openssl_target=(darwin64-arm64-cc CPPFLAGS=-DOPENSSL_NO_APPLE_CRYPTO_RANDOM)  # zig lacks that header; getentropy() serves instead
zlib_package=zlib1g-dev

zig=$(command -v "${ZIG:-zig}" || true)
if [[ -z $zig || $("$zig" version) != 0.15.* ]]; then
  echo "make macos needs zig 0.15, which Debian 12 lacks; get it from its makers or from conda-forge, then put it on PATH or set ZIG" >&2
  exit 2
fi

# CMake and Autoconf want each tool as one program. ccache notices a change of its time.
write_tool() {
  printf '#!/bin/sh\nexec %q %s "$@"\n' "$zig" "$*" >"$root/bin/new"
  cmp -s "$root/bin/new" "$tools$1" || install "$root/bin/new" "$tools$1"
  rm "$root/bin/new"
}
mkdir -p "$root/bin"
for tool in cc c++; do write_tool $tool -target aarch64-macos.14.0; done
for tool in ar ranlib; do write_tool $tool; done

zig_library=$("$zig" env | sed -n 's/.*lib_dir = "\(.*\)",/\1/p')
note_library libcxx "zig-$("$zig" version)" "$zig_library/libcxx/LICENSE.TXT"

# macOS has zlib, and zig has its header. The linker needs only the library's path and the names of its functions.
compile_zlib() {
  local names
  cp "$zig_library"/libc/include/any-macos-any/z{lib,conf}.h "$root/usr/include"
  names=$(echo '#include <zlib.h>' | "$cc" -E -x c - | grep -oE '\b(adler32|crc32|compress|uncompress|deflate|inflate|gz|zError|zlib)\w* *\(' |
    tr -d ' (' | sort -u | sed 's/^/_/' | paste -sd,)
  printf '%s\n' '--- !tapi-tbd' 'tbd-version: 4' 'targets: [ arm64-macos ]' "install-name: '/usr/lib/libz.1.dylib'" 'exports:' \
    '  - targets: [ arm64-macos ]' "    symbols: [ ${names//,/, } ]" ... >"$root/usr/lib/libz.tbd"
}

# zig lacks Apple's frameworks. curl needs one only to reach an IPv4 address through NAT64.
patch_curl() {
  sed -i 's/"Darwin" AND NOT ENABLE_ARES/"Darwin" AND FALSE/' curl/CMakeLists.txt
  sed -i '/define CURL_OSX_CALL_COPYPROXIES/d' curl/lib/curl_setup.h
}

# zig lacks most of CommonCrypto too. libarchive needs it only for encrypted archives.
patch_libarchive() {
  sed -i 's/^#ifdef __APPLE__$/#if 0/' libarchive/libarchive/archive_{cryptor,hmac}_private.h
}

# zig refuses this option, and Apple's processors have these instructions anyway.
patch_rocksdb() {
  sed -i 's/-march=armv8-a+crc+crypto/-O2/' rocksdb/CMakeLists.txt
}
