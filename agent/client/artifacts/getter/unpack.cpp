// Unpacks archives with libarchive. No entry can write outside the target directory.
#include <archive.h>
#include <archive_entry.h>

#include <algorithm>
#include <fstream>
#include <memory>

#include "agent/client/artifacts/getter/steps.hpp"
#include "engine/base/strings.hpp"
#include "io/archive_names/archive_names.hpp"
#include "io/os/directory.hpp"

namespace drover::agent::fetch {
namespace {

using Reader = std::unique_ptr<archive, decltype(&archive_read_free)>;
using Writer = std::unique_ptr<archive, decltype(&archive_write_free)>;

[[noreturn]] void broken(archive* from) {
    const char* const why = ::archive_error_string(from);
    give_up(
        std::string{"the archive cannot be unpacked: "} + (why == nullptr ? "it is damaged" : why),
        false);
}

bool is_single_file(const std::string& kind) { return kind != "zip" && !kind.starts_with("tar"); }

// If `only_filter` is given, only that compression layer is removed. Otherwise all recognized
// layers are.
Reader open_archive(const std::string& kind, const std::string& file, int only_filter = -1) {
    Reader reader{::archive_read_new(), ::archive_read_free};
    archive* const one = reader.get();
    if (only_filter < 0) {
        ::archive_read_support_filter_gzip(one);
        ::archive_read_support_filter_bzip2(one);
        ::archive_read_support_filter_xz(one);
        ::archive_read_support_filter_zstd(one);
    } else if (::archive_read_append_filter(one, only_filter) != ARCHIVE_OK) {
        broken(one);
    }
    ::archive_read_support_format_empty(one);
    if (kind == "zip")
        ::archive_read_support_format_zip(one);
    else if (is_single_file(kind))
        ::archive_read_support_format_raw(one);
    else
        ::archive_read_support_format_tar(one);
    io::read_names_as_utf8(one);
    if (::archive_read_open_filename(one, file.c_str(), 1U << 16U) != ARCHIVE_OK) broken(one);
    // A single compressed file may contain another compressed file, and only the outer layer is to
    // be removed. libarchive's last filter merely reads the file.
    const int filters = ::archive_filter_count(one);
    if (is_single_file(kind) && filters > 2)
        return open_archive(kind, file, ::archive_filter_code(one, filters - 2));
    return reader;
}

// Normalizes an entry's name, and rejects absolute paths and "..".
std::string safe_name(const std::string& name) {
    if (name.starts_with('/')) give_up("it holds " + name + ", an absolute path", false);
    check_file_names(name);
    auto parts = split(name, '/', EmptyParts::skip);
    if (std::ranges::count(parts, "..") != 0)
        give_up("it holds " + name + ", which leads out of its folder", false);
    std::erase(parts, ".");
    return joined(parts, "/");
}

void copy_data(archive* from, archive* to, std::int64_t& left) {
    const void* bytes = nullptr;
    std::size_t size = 0;
    la_int64_t offset = 0;
    for (;;) {
        const int read = ::archive_read_data_block(from, &bytes, &size, &offset);
        if (read == ARCHIVE_EOF) return;
        if (read != ARCHIVE_OK) broken(from);  // libarchive reports a bad CRC as a warning
        left -= static_cast<std::int64_t>(size);
        if (left < 0 || offset > left + static_cast<std::int64_t>(size) + (1LL << 40U))
            give_up("unpacked it is larger than the client's artifact.decompression_size_limit",
                    false);
        if (::archive_write_data_block(to, bytes, size, offset) < ARCHIVE_WARN)
            give_up(std::string{"it could not be stored: "} + ::archive_error_string(to));
    }
}

bool is_plain_kind(archive_entry* entry) {
    const auto type = ::archive_entry_filetype(entry);
    return type == AE_IFREG || type == AE_IFDIR || type == AE_IFLNK ||
           io::entry_hard_link(entry) != nullptr;
}

}  // namespace

void unpack(const FetchRequest& request, const std::string& kind, const std::string& file,
            const std::string& into, const std::string& name) {
    const Reader reader = open_archive(kind, file);
    const auto kept_names = io::keep_entry_names(kind == "zip");
    const Writer writer{::archive_write_disk_new(), ::archive_write_free};
    ::archive_write_disk_set_options(writer.get(), ARCHIVE_EXTRACT_TIME | ARCHIVE_EXTRACT_PERM |
                                                       ARCHIVE_EXTRACT_SECURE_SYMLINKS |
                                                       ARCHIVE_EXTRACT_SECURE_NODOTDOT);
    const bool single = is_single_file(kind);
    std::int64_t bytes = request.unpacked_bytes_max, files = request.unpacked_files_max;
    archive_entry* entry = nullptr;
    for (;;) {
        const int read = ::archive_read_next_header(reader.get(), &entry);
        if (read == ARCHIVE_EOF) break;
        if (read < ARCHIVE_WARN) broken(reader.get());
        const char* const entry_path = io::entry_path(entry);
        if (entry_path == nullptr && !single)
            give_up("it holds a name that is marked as UTF-8 and is not; pack it again", false);
        const std::string path = single ? name : safe_name(entry_path);
        if (path.empty()) continue;
        if (--files < 0)
            give_up("it holds more files than the client's artifact.decompression_file_count_limit",
                    false);
        if (!is_plain_kind(entry)) give_up("it holds " + path + ", a device", false);
        if (::archive_entry_filetype(entry) == AE_IFLNK && !os::makes_symlinks)
            give_up("it holds " + path + ", a symlink, which this node cannot create", false);
        io::set_entry_path(entry, into + "/" + path);
        if (const char* const link = io::entry_hard_link(entry))
            io::set_entry_hard_link(entry, into + "/" + safe_name(link));
        const bool folder = ::archive_entry_filetype(entry) == AE_IFDIR;
        const auto mode =
            single ? 0644U : static_cast<unsigned>(::archive_entry_perm(entry)) & 0777U;
        ::archive_entry_set_perm(entry, static_cast<mode_t>(mode | (folder ? 0700U : 0400U)));
        if (::archive_write_header(writer.get(), entry) < ARCHIVE_WARN)
            give_up(path + " could not be unpacked: " + ::archive_error_string(writer.get()),
                    false);
        if (::archive_entry_size(entry) != 0 || single)
            copy_data(reader.get(), writer.get(), bytes);
        if (::archive_write_finish_entry(writer.get()) < ARCHIVE_WARN)
            give_up(path + " could not be stored: " + ::archive_error_string(writer.get()));
    }
    if (::archive_file_count(reader.get()) == 0) {
        if (!single) give_up("the archive is empty", false);
        // libarchive reports no entry for a compressed file with empty content.
        if (!std::ofstream{into + "/" + name}) give_up(name + " could not be stored");
    }
    if (::archive_write_close(writer.get()) < ARCHIVE_WARN)
        give_up(std::string{"it could not be stored: "} + ::archive_error_string(writer.get()));
}

}  // namespace drover::agent::fetch
