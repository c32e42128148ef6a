# shellcheck shell=bash disable=SC2034,SC2154  # build_libraries shares these variables
# Tells build_libraries how to compile for Windows.
host=x86_64-w64-mingw32
tools=$host- cc=$host-gcc-posix
flags+=(-D_WIN32_WINNT=0x0A00 -Wa,-mbig-obj)
openssl_target=(mingw64 "RC=$host-windres")
zlib_package=libz-mingw-w64-dev

compile_zlib() {
  unpack_packages libz-mingw-w64{,-dev}
  note_packages libz-mingw-w64-dev
  mv "$root/usr/$host"/include/* "$root/usr/include"
  mv "$root/usr/$host/lib/libz.a" "$root/usr/lib"
  rm -rf "$root"/usr/*-w64-mingw32
}
