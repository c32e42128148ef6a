#include "agent/streams/archive_pack.hpp"

#include <archive.h>
#include <archive_entry.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <functional>
#include <map>
#include <utility>
#include <vector>

#include "io/os/directory.hpp"
#include "io/os/file_status.hpp"
#include "io/os/files/posix.hpp"
#include "io/os/files/tree_walk.hpp"

namespace drover::agent::moving {
namespace {

using drivers::UniqueFd;
using os::Extent;

// A chunk is much smaller than the flow-control window of a new stream.
constexpr std::size_t chunk_bytes = std::size_t{64} << 10;
constexpr int steps_at_a_time = 64;
constexpr std::size_t linked_bytes_max = std::size_t{32} << 20;  // later hard links become copies
constexpr std::size_t extents_max = 4096;  // per file; later holes are sent as data

// Opens `path` without following symlinks or crossing mount points.
UniqueFd open_below(int root, const std::string& path, int flags) {
    return UniqueFd{os::open_beneath(root, path, flags | os::no_follow, os::Steps::no_links)};
}

std::vector<std::string> names_in(int folder) {
    auto names = os::names_in(folder).value_or(std::vector<std::string>{});
    std::ranges::sort(names, std::greater{});  // the caller takes names from the back
    return names;
}

void describe(archive_entry* entry, const os::FileStatus& status) {
    constexpr std::int64_t second = 1'000'000'000;
    ::archive_entry_set_filetype(entry, status.is_regular() ? AE_IFREG
                                        : status.is_link()  ? AE_IFLNK
                                                            : AE_IFDIR);
    ::archive_entry_set_perm(entry, static_cast<mode_t>(status.mode));
    ::archive_entry_set_uid(entry, status.user);
    ::archive_entry_set_gid(entry, status.group);
    ::archive_entry_set_size(entry, status.is_regular() ? status.size : 0);
    ::archive_entry_set_mtime(entry, status.modified.value() / second,
                              static_cast<long>(status.modified.value() % second));
}

// Returns the ranges of the file that hold data. If the file system cannot report holes, the whole
// file is one range.
std::vector<Extent> extents_of(int file, std::int64_t size) {
    std::vector<Extent> found;
    for (std::int64_t at = 0; at < size;) {
        const auto data = os::next_data(file, at);
        if (!data && errno == ENXIO) break;  // the rest of the file is a hole
        if (!data || found.size() + 1 == extents_max) {
            found.push_back({data ? data->begin : at, size});
            break;
        }
        found.push_back({data->begin, std::min(data->end, size)});
        at = data->end;
    }
    return found;
}

}  // namespace

struct ArchivePacker::Impl {
    using Entry = std::unique_ptr<archive_entry, decltype(&archive_entry_free)>;

    explicit Impl(UniqueFd folder) : root{std::move(folder)} {}

    [[nodiscard]] Result<void> begin();
    [[nodiscard]] Result<void> step();
    [[nodiscard]] Result<void> add(const std::string& path);
    void begin_file(archive_entry* entry, UniqueFd opened, const os::FileStatus& info);
    [[nodiscard]] Result<void> copy_some();
    [[nodiscard]] Result<void> write(const char* bytes, std::size_t size);
    [[nodiscard]] tl::unexpected<Error> broken() const;

    UniqueFd root;
    std::string out;
    std::vector<std::string> waiting;  // trees to pack; the next is at the back
    std::optional<drivers::TreeWalk> walk;
    std::size_t left_out{}, linked_bytes{};
    // The first path of each hard-linked file, by device and inode.
    std::map<std::pair<std::uint64_t, std::uint64_t>, std::string> linked;
    struct {
        UniqueFd fd;
        std::string path;
        std::int64_t at{}, size{};
        std::vector<Extent> extents;
        std::size_t extent{};
    } file;
    bool over{};
    std::unique_ptr<archive, decltype(&archive_write_free)> tar{::archive_write_new(),
                                                                ::archive_write_free};
};

tl::unexpected<Error> ArchivePacker::Impl::broken() const {
    const char* const why = ::archive_error_string(tar.get());
    return fail(Errc::internal, std::string{"the data cannot be packed: "} +
                                    (why == nullptr ? "out of memory" : why));
}

Result<void> ArchivePacker::Impl::begin() {
    const auto store = [](archive*, void* self, const void* bytes, std::size_t size) -> la_ssize_t {
        static_cast<Impl*>(self)->out.append(static_cast<const char*>(bytes), size);
        return static_cast<la_ssize_t>(size);
    };
    archive* const one = tar.get();
    ::archive_write_set_format_pax_restricted(one);
    // File names are stored as raw bytes, independent of the locale.
    ::archive_write_set_options(one, "hdrcharset=BINARY");
    ::archive_write_set_bytes_per_block(one, 0);
    if (::archive_write_open(one, this, nullptr, store, nullptr) != ARCHIVE_OK) return broken();
    for (const std::string& name : names_in(root.get())) {
        const std::string path = name + (name == "alloc" ? "/data" : "/local");
        if (open_below(root.get(), path, os::only_path | os::only_directory).valid())
            waiting.push_back(path);
    }
    return {};
}

Result<void> ArchivePacker::Impl::step() {
    if (file.fd.valid()) return copy_some();
    if (walk) {
        if (const auto entry = walk->next()) return add(entry->path);
        left_out += walk->left_out();
        walk.reset();
    }
    if (!waiting.empty()) {
        const std::string path = std::move(waiting.back());
        waiting.pop_back();
        walk.emplace(root.get(), path);
        return add(path);
    }
    over = true;
    return ::archive_write_close(tar.get()) < ARCHIVE_WARN ? Result<void>{broken()}
                                                           : Result<void>{};
}

// Skips sockets, pipes, devices, and files that were deleted in the meantime.
Result<void> ArchivePacker::Impl::add(const std::string& path) {
    UniqueFd named = open_below(root.get(), path, os::only_path);
    const auto status = named.valid() ? os::status_of(named.get()) : std::nullopt;
    if (!status) {
        if (errno == ENOENT || errno == EXDEV) return {};
        return drivers::fail_errno("packing", path, errno);
    }
    const os::FileStatus& info = *status;
    if (info.is_link() && !os::makes_symlinks) return {};
    if (!info.is_regular() && !info.is_directory() && !info.is_link()) return {};
    const Entry entry{::archive_entry_new(), ::archive_entry_free};
    describe(entry.get(), info);
    ::archive_entry_set_pathname(entry.get(), path.c_str());
    UniqueFd opened;
    if (info.is_link()) {
        const auto target = os::read_link_at(named.get(), "");
        if (!target) return drivers::fail_errno("packing", path, errno);
        ::archive_entry_set_symlink(entry.get(), target->c_str());
    } else {
        opened = open_below(root.get(), path, O_RDONLY | os::no_wait);
        if (!opened.valid()) return drivers::fail_errno("packing", path, errno);
    }
    if (info.is_regular()) begin_file(entry.get(), std::move(opened), info);
    return ::archive_write_header(tar.get(), entry.get()) < ARCHIVE_WARN ? Result<void>{broken()}
                                                                         : Result<void>{};
}

void ArchivePacker::Impl::begin_file(archive_entry* entry, UniqueFd opened,
                                     const os::FileStatus& info) {
    const std::string path = ::archive_entry_pathname(entry);
    if (const auto first = linked.find({info.device, info.inode}); first != linked.end()) {
        ::archive_entry_set_size(entry, 0);
        ::archive_entry_set_hardlink(entry, first->second.c_str());
        return;
    }
    if (info.links > 1 && linked_bytes < linked_bytes_max) {
        linked[{info.device, info.inode}] = path;
        linked_bytes += sizeof(*linked.begin()) + path.size();
    }
    if (info.size == 0) return;
    file.fd = std::move(opened);
    file.path = path;
    file.at = 0;
    file.size = info.size;
    file.extents = {Extent{0, info.size}};
    file.extent = 0;
    if (info.allocated_bytes >= info.size) return;
    file.extents = extents_of(file.fd.get(), info.size);
    for (const Extent& extent : file.extents)
        ::archive_entry_sparse_add_entry(entry, extent.begin, extent.end - extent.begin);
    if (file.extents.empty()) ::archive_entry_sparse_add_entry(entry, 0, 0);
}

Result<void> ArchivePacker::Impl::write(const char* bytes, std::size_t size) {
    if (::archive_write_data(tar.get(), bytes, size) < 0) return broken();
    file.at += static_cast<std::int64_t>(size);
    return {};
}

// libarchive must be given every byte of a file. It drops the bytes that lie in holes.
Result<void> ArchivePacker::Impl::copy_some() {
    static const std::string nothing(std::size_t{1} << 20, '\0');
    if (file.at >= file.size) {
        file.fd.reset();
        return {};
    }
    while (file.extent < file.extents.size() && file.extents[file.extent].end <= file.at)
        ++file.extent;
    const Extent extent =
        file.extent < file.extents.size() ? file.extents[file.extent] : Extent{file.size, 0};
    if (file.at < extent.begin) {
        return write(nothing.data(),
                     std::min(nothing.size(), static_cast<std::size_t>(extent.begin - file.at)));
    }
    std::array<char, std::size_t{64} << 10> bytes;  // NOLINT: filled below
    const auto wanted = std::min(bytes.size(), static_cast<std::size_t>(extent.end - file.at));
    const auto read = os::read_at(file.fd.get(), bytes.data(), wanted, file.at);
    if (read < 0 && errno == EINTR) return {};
    if (read < 0) return drivers::fail_errno("packing", file.path, errno);
    // The file was truncated while it was being packed, so zeros fill the rest.
    if (read == 0) return write(nothing.data(), wanted);
    return write(bytes.data(), static_cast<std::size_t>(read));
}

ArchivePacker::ArchivePacker(std::unique_ptr<Impl> impl) : impl_{std::move(impl)} {}
ArchivePacker::ArchivePacker(ArchivePacker&&) noexcept = default;
ArchivePacker::~ArchivePacker() = default;

Result<ArchivePacker> ArchivePacker::begin(const std::string& allocation_directory) {
    UniqueFd root{os::open_file(allocation_directory, O_RDONLY | os::only_directory)};
    if (!root.valid()) return drivers::fail_errno("packing", allocation_directory, errno);
    auto impl = std::make_unique<Impl>(std::move(root));
    if (auto begun = impl->begin(); !begun) return tl::unexpected{begun.error()};
    return ArchivePacker{std::move(impl)};
}

Result<std::optional<std::string>> ArchivePacker::next() {
    if (impl_->over) return std::optional<std::string>{};
    for (int i = 0; i < steps_at_a_time && !impl_->over && impl_->out.size() < chunk_bytes; ++i) {
        if (auto done = impl_->step(); !done) return tl::unexpected{done.error()};
    }
    return std::optional{std::exchange(impl_->out, {})};
}

std::string ArchivePacker::note() const {
    if (impl_->left_out == 0) return {};
    return "left out " + std::to_string(impl_->left_out) +
           " paths that cannot be read or are longer than " +
           std::to_string(drivers::TreeWalk::path_bytes_max) + " bytes";
}

}  // namespace drover::agent::moving
