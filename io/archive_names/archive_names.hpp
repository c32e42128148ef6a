// Keeps file names intact in libarchive, which converts them to the encoding of the locale.
#pragma once

#include <memory>
#include <string>

struct archive;
struct archive_entry;

namespace drover::io {

// Call this after the reader's formats are chosen, and before it is opened.
void read_names_as_utf8(archive* reader);
// The names survive on this thread until the result is released.
[[nodiscard]] std::shared_ptr<void> keep_entry_names(bool is_zip);

// Both return null if the entry has no such name, or if it cannot be converted.
[[nodiscard]] const char* entry_path(archive_entry* entry);
[[nodiscard]] const char* entry_hard_link(archive_entry* entry);
void set_entry_path(archive_entry* entry, const std::string& path);
void set_entry_hard_link(archive_entry* entry, const std::string& path);

}  // namespace drover::io
