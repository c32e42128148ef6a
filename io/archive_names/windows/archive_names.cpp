// See io/archive_names/archive_names.hpp. libarchive uses UTF-16 on Windows.
#include "io/archive_names/archive_names.hpp"

#include "io/os/windows/win32.hpp"

#include <archive.h>
#include <archive_entry.h>

namespace drover::io {

void read_names_as_utf8(archive* reader) { ::archive_read_set_options(reader, "hdrcharset=UTF-8"); }

std::shared_ptr<void> keep_entry_names(bool /*is_zip*/) { return nullptr; }

const char* entry_path(archive_entry* entry) { return ::archive_entry_pathname_utf8(entry); }

const char* entry_hard_link(archive_entry* entry) { return ::archive_entry_hardlink_utf8(entry); }

void set_entry_path(archive_entry* entry, const std::string& path) {
    ::archive_entry_copy_pathname_w(entry, os::to_utf16(path).c_str());
}

void set_entry_hard_link(archive_entry* entry, const std::string& path) {
    ::archive_entry_copy_hardlink_w(entry, os::to_utf16(path).c_str());
}

}  // namespace drover::io
