#include "agent/streams/archive_unpack.hpp"

#include <archive.h>
#include <archive_entry.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <memory>
#include <optional>
#include <string_view>

#include "engine/base/strings.hpp"
#include "io/archive_names/archive_names.hpp"
#include "io/os/directory.hpp"
#include "io/os/files/posix.hpp"
#include "io/os/path.hpp"
#include "io/os/process.hpp"

namespace drover::agent::moving {
namespace {

// For longer paths libarchive would change the working directory of the whole agent.
constexpr std::size_t path_bytes_max = 4000;

bool is_inside(std::string_view path) {
    if (path.empty() || path.front() == '/' || path.size() > path_bytes_max) return false;
    return std::ranges::none_of(split(path, '/'), [](std::string_view name) {
        return name == ".." || os::is_reserved_name(name);
    });
}

// Returns true if `target` lies in /alloc, /local or /secrets. Tasks with their own root file
// system see the allocation's directories at these paths.
bool is_own_root(std::string_view target) {
    constexpr std::array roots{"/alloc", "/local", "/secrets"};
    return !target.contains("..") && std::ranges::any_of(roots, [&](std::string_view root) {
        return target == root || target.starts_with(std::string{root} + "/");
    });
}

bool leads_out(int root, const std::string& link) {
    const auto target = os::read_link_at(root, link);
    if (!target) return true;
    if (is_own_root(*target)) return false;
    const drivers::UniqueFd opened{os::open_beneath(root, link, os::only_path)};
    return !opened.valid() && errno != ENOENT && errno != ENOTDIR;
}

class ArchiveUnpacker {
public:
    ArchiveUnpacker(std::string folder, const NextBytes& next)
        : folder_{std::move(folder)}, next_{next} {}

    Result<std::vector<std::string>> run() {
        if (auto begun = begin(); !begun) return tl::unexpected{begun.error()};
        archive_entry* entry = nullptr;
        for (;;) {
            const int read = ::archive_read_next_header(reader_.get(), &entry);
            if (read == ARCHIVE_EOF) break;
            if (read < ARCHIVE_WARN) return why(reader_.get());
            if (auto put = take(entry); !put) return tl::unexpected{put.error()};
        }
        if (::archive_write_close(writer_.get()) < ARCHIVE_WARN) return why(writer_.get());
        return drop_links_that_lead_out();
    }

private:
    Result<void> begin() {
        const auto more = [](archive* from, void* self, const void** bytes) -> la_ssize_t {
            return static_cast<ArchiveUnpacker*>(self)->more(from, bytes);
        };
        ::archive_read_support_format_tar(reader_.get());
        io::read_names_as_utf8(reader_.get());
        const int owners = os::is_root() ? ARCHIVE_EXTRACT_OWNER : 0;
        ::archive_write_disk_set_options(
            writer_.get(), owners | ARCHIVE_EXTRACT_TIME | ARCHIVE_EXTRACT_PERM |
                               ARCHIVE_EXTRACT_SPARSE | ARCHIVE_EXTRACT_SECURE_SYMLINKS |
                               ARCHIVE_EXTRACT_SECURE_NODOTDOT);
        if (::archive_read_open(reader_.get(), this, nullptr, more, nullptr) != ARCHIVE_OK)
            return why(reader_.get());
        return {};
    }

    la_ssize_t more(archive* from, const void** bytes) {
        auto next = next_();
        if (!next) {
            source_error_ = next.error();
            ::archive_set_error(from, EIO, "%s", source_error_->message.c_str());
            return ARCHIVE_FATAL;
        }
        chunk_ = std::move(*next);
        *bytes = chunk_.data();
        return static_cast<la_ssize_t>(chunk_.size());
    }

    tl::unexpected<Error> why(archive* one) const {
        if (source_error_) return tl::unexpected{*source_error_};
        const char* const said = ::archive_error_string(one);
        return fail(Errc::internal, std::string{"the data cannot be unpacked: "} +
                                        (said == nullptr ? "they are damaged" : said));
    }

    Result<void> take(archive_entry* entry) {
        const char* const entry_path = io::entry_path(entry);
        const std::string path = entry_path == nullptr ? "" : entry_path;
        const char* const link = io::entry_hard_link(entry);
        const auto type = ::archive_entry_filetype(entry);
        if (!is_inside(path) || (link != nullptr && !is_inside(link)))
            return fail(Errc::corrupt, "the data hold a path out of their folder: " + path);
        if (link == nullptr && type != AE_IFREG && type != AE_IFDIR && type != AE_IFLNK)
            return fail(Errc::corrupt, "the data hold a device: " + path);
        io::set_entry_path(entry, folder_ + "/" + path);
        if (link != nullptr) io::set_entry_hard_link(entry, folder_ + "/" + link);
        if (link == nullptr && type == AE_IFLNK) links_.push_back(path);
        if (type == AE_IFLNK && !os::makes_symlinks) return {};
        if (type == AE_IFREG) ::archive_entry_set_perm(entry, ::archive_entry_perm(entry) & 01777U);
        if (::archive_write_header(writer_.get(), entry) < ARCHIVE_WARN) return why(writer_.get());
        if (link == nullptr && ::archive_entry_size(entry) > 0) {
            if (auto copied = copy_data(); !copied) return copied;
        }
        if (::archive_write_finish_entry(writer_.get()) < ARCHIVE_WARN) return why(writer_.get());
        return {};
    }

    Result<void> copy_data() {
        const void* bytes = nullptr;
        std::size_t size = 0;
        la_int64_t offset = 0;
        for (;;) {
            const int read = ::archive_read_data_block(reader_.get(), &bytes, &size, &offset);
            if (read == ARCHIVE_EOF) return {};
            if (read < ARCHIVE_WARN) return why(reader_.get());
            if (::archive_write_data_block(writer_.get(), bytes, size, offset) < ARCHIVE_WARN)
                return why(writer_.get());
        }
    }

    // Removes symlinks that point outside the directory. A link can point through other links, so
    // all are resolved after unpacking and before any is removed.
    Result<std::vector<std::string>> drop_links_that_lead_out() {
        if (!os::makes_symlinks) return links_;
        const drivers::UniqueFd root{os::open_file(folder_, O_RDONLY | os::only_directory)};
        if (!root.valid()) return drivers::fail_errno("opening", folder_, errno);
        std::vector<std::string> out;
        for (const std::string& link : links_) {
            if (!leads_out(root.get(), link)) continue;
            out.push_back(link);
        }
        for (const std::string& link : out) {
            if (!os::remove_at(root.get(), link))
                return drivers::fail_errno("removing", folder_ + "/" + link, errno);
        }
        return out;
    }

    std::string folder_;
    const NextBytes& next_;
    std::string chunk_;
    std::optional<Error> source_error_;
    std::vector<std::string> links_;
    std::unique_ptr<archive, decltype(&archive_read_free)> reader_{::archive_read_new(),
                                                                   ::archive_read_free};
    std::unique_ptr<archive, decltype(&archive_write_free)> writer_{::archive_write_disk_new(),
                                                                    ::archive_write_free};
};

}  // namespace

Result<std::vector<std::string>> unpack(const std::string& folder, const NextBytes& next) {
    // The operator's data_dir path may contain a symlink, which libarchive would refuse.
    const drivers::UniqueFd opened{os::open_file(folder, os::only_path)};
    const std::string real = opened.valid() ? os::path_of(opened.get()) : "";
    if (real.empty()) return drivers::fail_errno("opening", folder, errno);
    return ArchiveUnpacker{real, next}.run();
}

}  // namespace drover::agent::moving
