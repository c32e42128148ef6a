#include "io/archive_names/archive_names.hpp"

#include <archive_entry.h>

#include <clocale>

namespace drover::io {

void read_names_as_utf8(archive* /*reader*/) {}

// libarchive drops zip names that do not fit the locale. It leaves tar names unchanged only in the
// "C" locale.
std::shared_ptr<void> keep_entry_names(bool is_zip) {
    const locale_t locale = ::newlocale(LC_CTYPE_MASK, is_zip ? "C.UTF-8" : "C", nullptr);
    return {nullptr, [locale, before = ::uselocale(locale)](void*) {
                (void)::uselocale(before);
                if (locale != nullptr) ::freelocale(locale);
            }};
}

const char* entry_path(archive_entry* entry) { return ::archive_entry_pathname(entry); }

const char* entry_hard_link(archive_entry* entry) { return ::archive_entry_hardlink(entry); }

void set_entry_path(archive_entry* entry, const std::string& path) {
    ::archive_entry_set_pathname(entry, path.c_str());
}

void set_entry_hard_link(archive_entry* entry, const std::string& path) {
    ::archive_entry_set_hardlink(entry, path.c_str());
}

}  // namespace drover::io
