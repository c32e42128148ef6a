#include "agent/streams/archive_pack.hpp"

#include <archive.h>
#include <archive_entry.h>
#include <dirent.h>
#include <fcntl.h>
#include <linux/openat2.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <functional>
#include <map>
#include <utility>
#include <vector>

#include "drivers/shared/os/posix.hpp"

namespace drover::agent::moving {
namespace {

using drivers::UniqueFd;

// A chunk is much smaller than the flow-control window of a new stream.
constexpr std::size_t chunk_bytes = std::size_t{64} << 10;
constexpr int steps_at_a_time = 64;
constexpr std::size_t extents_max = 4096;  // per file; later holes are sent as data

// Opens `path` without following symlinks or crossing mount points.
UniqueFd open_below(int root, const std::string& path, int flags) {
    return drivers::open_within(root, path, flags | O_NOFOLLOW,
                                RESOLVE_BENEATH | RESOLVE_NO_SYMLINKS | RESOLVE_NO_XDEV);
}

std::vector<std::string> names_in(int folder) {
    std::vector<std::string> names;
    DIR* const listing = ::fdopendir(::fcntl(folder, F_DUPFD_CLOEXEC, 0));
    if (listing == nullptr) return names;
    while (const dirent* const entry = ::readdir(listing)) {
        const std::string name = entry->d_name;
        if (name != "." && name != "..") names.push_back(name);
    }
    ::closedir(listing);
    std::ranges::sort(names, std::greater{});  // the caller takes names from the back
    return names;
}

struct Extent {
    std::int64_t begin{}, end{};
};

// Returns the ranges of the file that hold data. If the file system cannot report holes, the whole
// file is one range.
std::vector<Extent> extents_of(int file, std::int64_t size) {
    std::vector<Extent> found;
    for (std::int64_t at = 0; at < size;) {
        const std::int64_t begin = ::lseek(file, at, SEEK_DATA);
        if (begin < 0 && errno == ENXIO) break;  // the rest of the file is a hole
        const std::int64_t end = begin < 0 ? -1 : ::lseek(file, begin, SEEK_HOLE);
        if (end < 0 || found.size() + 1 == extents_max) {
            found.push_back({std::max(begin, at), size});
            break;
        }
        found.push_back({begin, std::min(end, size)});
        at = end;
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
    void begin_file(archive_entry* entry, UniqueFd opened, const struct stat& info);
    [[nodiscard]] Result<void> copy_some();
    [[nodiscard]] Result<void> write(const char* bytes, std::size_t size);
    [[nodiscard]] tl::unexpected<Error> broken() const;

    UniqueFd root;
    std::string out;
    std::vector<std::string> waiting;  // paths to pack; the next is at the back
    std::map<std::pair<dev_t, ino_t>, std::string> linked;  // first path of each hard-linked file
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
        if (open_below(root.get(), path, O_PATH | O_DIRECTORY).valid()) waiting.push_back(path);
    }
    return {};
}

Result<void> ArchivePacker::Impl::step() {
    if (file.fd.valid()) return copy_some();
    if (!waiting.empty()) {
        const std::string path = std::move(waiting.back());
        waiting.pop_back();
        return add(path);
    }
    over = true;
    return ::archive_write_close(tar.get()) < ARCHIVE_WARN ? Result<void>{broken()}
                                                           : Result<void>{};
}

// Skips sockets, pipes, devices, and files that were deleted in the meantime.
Result<void> ArchivePacker::Impl::add(const std::string& path) {
    UniqueFd named = open_below(root.get(), path, O_PATH);
    struct stat info{};
    if (!named.valid() || ::fstat(named.get(), &info) != 0) {
        if (errno == ENOENT || errno == EXDEV) return {};
        return drivers::fail_errno("packing", path, errno);
    }
    if (!S_ISREG(info.st_mode) && !S_ISDIR(info.st_mode) && !S_ISLNK(info.st_mode)) return {};
    const Entry entry{::archive_entry_new(), ::archive_entry_free};
    ::archive_entry_copy_stat(entry.get(), &info);
    ::archive_entry_set_pathname(entry.get(), path.c_str());
    if (!S_ISREG(info.st_mode)) ::archive_entry_set_size(entry.get(), 0);
    UniqueFd opened;
    if (S_ISLNK(info.st_mode)) {
        std::array<char, 4097> target{};
        if (::readlinkat(named.get(), "", target.data(), target.size() - 1) < 0)
            return drivers::fail_errno("packing", path, errno);
        ::archive_entry_set_symlink(entry.get(), target.data());
    } else {
        opened = open_below(root.get(), path, O_RDONLY | O_NONBLOCK);
        if (!opened.valid()) return drivers::fail_errno("packing", path, errno);
    }
    if (S_ISDIR(info.st_mode)) {
        for (const std::string& name : names_in(opened.get())) waiting.push_back(path + "/" + name);
    }
    if (S_ISREG(info.st_mode)) begin_file(entry.get(), std::move(opened), info);
    return ::archive_write_header(tar.get(), entry.get()) < ARCHIVE_WARN ? Result<void>{broken()}
                                                                         : Result<void>{};
}

void ArchivePacker::Impl::begin_file(archive_entry* entry, UniqueFd opened,
                                     const struct stat& info) {
    const std::string path = ::archive_entry_pathname(entry);
    if (info.st_nlink > 1) {
        const auto [first, fresh] = linked.try_emplace({info.st_dev, info.st_ino}, path);
        if (!fresh) {
            ::archive_entry_set_size(entry, 0);
            ::archive_entry_set_hardlink(entry, first->second.c_str());
            return;
        }
    }
    if (info.st_size == 0) return;
    file.fd = std::move(opened);
    file.path = path;
    file.at = 0;
    file.size = info.st_size;
    file.extents = {Extent{0, info.st_size}};
    file.extent = 0;
    if (info.st_blocks * 512 >= info.st_size) return;
    file.extents = extents_of(file.fd.get(), info.st_size);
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
    const auto read = ::pread(file.fd.get(), bytes.data(), wanted, file.at);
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
    UniqueFd root{::open(allocation_directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC)};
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

}  // namespace drover::agent::moving
