// See alloc_files.hpp. The kernel resolves each path beneath the allocation directory in one call,
// so a task cannot swap a directory for a symlink between check and use. Later checks examine the
// opened file, not the requested path.
#include "drivers/shared/alloc_dir/alloc_files.hpp"

#include <dirent.h>
#include <fcntl.h>
#include <linux/openat2.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>
#include <limits>

#include "drivers/shared/alloc_dir/content_type.hpp"

namespace drover::drivers {
namespace {

constexpr std::size_t entries_max = 100'000;
constexpr std::size_t beginning_bytes = 512;

std::string own_link(const UniqueFd& file) { return "/proc/self/fd/" + std::to_string(file.get()); }

// Returns the real path of an open file, or an empty string if /proc does not report it.
std::string real_path_of(const UniqueFd& file) {
    std::array<char, PATH_MAX> name{};
    const ssize_t size = ::readlink(own_link(file).c_str(), name.data(), name.size());
    return size > 0 ? std::string{name.data(), static_cast<std::size_t>(size)} : std::string{};
}

// Matches <task>/secrets, <task>/private and everything under them.
bool is_secret(std::string_view place) {
    const std::size_t slash = place.find('/');
    if (slash == std::string_view::npos || place.substr(0, slash) == "alloc") return false;
    place.remove_prefix(slash + 1);
    const std::string_view folder = place.substr(0, place.find('/'));
    return folder == "secrets" || folder == "private";
}

tl::unexpected<Error> leads_outside(const std::string& path) {
    return fail(Errc::permission_denied,
                "Path escapes the alloc directory: " + path +
                    " leads outside it, into another file system, or over an absolute link");
}

tl::unexpected<Error> cannot_find(const std::string& path, int error) {
    switch (error) {
        case EXDEV:
            return leads_outside(path);
        case ENOSYS:
        case EPERM:
            return fail(Errc::unsupported,
                        "files of allocations cannot be read here: the kernel refuses openat2, "
                        "which Linux offers from 5.6 on");
        default:
            return fail_errno("cannot find", path, error);
    }
}

std::string mode_text(mode_t mode) {
    std::string text;
    if (S_ISDIR(mode)) text += 'd';
    if (S_ISLNK(mode)) text += 'L';
    if (S_ISBLK(mode)) text += 'D';
    if (S_ISFIFO(mode)) text += 'p';
    if (S_ISSOCK(mode)) text += 'S';
    if ((mode & S_ISUID) != 0) text += 'u';
    if ((mode & S_ISGID) != 0) text += 'g';
    if (S_ISCHR(mode)) text += "Dc";
    if ((mode & S_ISVTX) != 0) text += 't';
    if (text.empty()) text = "-";
    constexpr std::string_view letters = "rwxrwxrwx";
    for (unsigned i = 0; i < letters.size(); ++i)
        text += (mode & (0400U >> i)) != 0 ? letters[i] : '-';
    return text;
}

// Clamps timestamps that do not fit into 64-bit nanoseconds.
std::int64_t nanoseconds_of(const timespec& time) {
    constexpr std::int64_t second = 1'000'000'000;
    constexpr std::int64_t seconds_max = std::numeric_limits<std::int64_t>::max() / second - 1;
    return std::clamp<std::int64_t>(time.tv_sec, -seconds_max, seconds_max) * second + time.tv_nsec;
}

// Reopens the file behind an O_PATH descriptor, even if another file has taken its name since.
UniqueFd open_plain(const UniqueFd& place) {
    return UniqueFd{::open(own_link(place).c_str(), O_RDONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC)};
}

std::string beginning_of(const UniqueFd& place) {
    const UniqueFd file = open_plain(place);
    std::string bytes(beginning_bytes, '\0');
    const ssize_t size = file.valid() ? ::pread(file.get(), bytes.data(), bytes.size(), 0) : 0;
    bytes.resize(static_cast<std::size_t>(std::max<ssize_t>(size, 0)));
    return bytes;
}

Result<FileInfo> describe(const UniqueFd& place, std::string name) {
    struct stat found{};
    if (::fstat(place.get(), &found) != 0) return fail_errno("cannot examine", name, errno);
    FileInfo info;
    info.is_directory = S_ISDIR(found.st_mode);
    info.size_bytes = found.st_size;
    info.mode = mode_text(found.st_mode);
    info.modified_ns = nanoseconds_of(found.st_mtim);
    if (S_ISREG(found.st_mode)) info.content_type = content_type_of(name, beginning_of(place));
    info.name = std::move(name);
    return info;
}

}  // namespace

Result<AllocFile> AllocFile::find(const std::string& alloc_dir, const std::string& path) {
    if (path.find('\0') != std::string::npos)
        return fail(Errc::invalid_argument, "the path must not contain a NUL character");
    const UniqueFd root{::open(alloc_dir.c_str(), O_PATH | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC)};
    if (!root.valid()) return fail_errno("cannot open", alloc_dir, errno);
    const std::size_t start = path.find_first_not_of('/');
    const std::string within = start == std::string::npos ? "." : path.substr(start);
    UniqueFd found = open_within(root.get(), within, O_PATH, RESOLVE_BENEATH | RESOLVE_NO_XDEV);
    // A secrets directory may be a separate mount. Resolve across mounts, so that the error can say
    // that the file is secret.
    const bool is_elsewhere = !found.valid() && errno == EXDEV;
    if (is_elsewhere) found = open_within(root.get(), within, O_PATH, RESOLVE_BENEATH);
    if (!found.valid()) return cannot_find(path, is_elsewhere ? EXDEV : errno);
    const std::string top = real_path_of(root);
    const std::string place = real_path_of(found);
    if (top.empty() || (place != top && !place.starts_with(top + "/"))) return leads_outside(path);
    if (place != top && is_secret(std::string_view{place}.substr(top.size() + 1)))
        return fail(Errc::permission_denied, "Reading secret file prohibited: " + path);
    if (is_elsewhere) return leads_outside(path);
    return AllocFile{std::move(found), path};
}

Result<FileInfo> AllocFile::info() const {
    const std::string place = real_path_of(path_fd_);
    return describe(path_fd_, place.substr(place.rfind('/') + 1));
}

Result<FileListing> AllocFile::list() const {
    UniqueFd directory{::openat(path_fd_.get(), ".", O_RDONLY | O_DIRECTORY | O_CLOEXEC)};
    if (!directory.valid() && errno == ENOTDIR)
        return fail(Errc::invalid_argument, path_ + " is not a directory");
    if (!directory.valid()) return fail_errno("cannot open", path_, errno);
    DIR* const entries = ::fdopendir(directory.get());
    if (entries == nullptr) return fail_errno("cannot list", path_, errno);
    directory.release();  // closedir() closes the descriptor
    std::vector<std::string> names;
    while (const dirent* entry = ::readdir(entries)) {
        if (is_plain_name(entry->d_name)) names.emplace_back(entry->d_name);
        if (names.size() > entries_max) break;
    }
    ::closedir(entries);
    if (names.size() > entries_max) {
        return fail(Errc::unsupported, path_ + " holds more than " + std::to_string(entries_max) +
                                           " files, too many to list; ask for one by its name");
    }
    std::sort(names.begin(), names.end());
    return FileListing{UniqueFd{::openat(path_fd_.get(), ".", O_PATH | O_CLOEXEC)},
                       std::move(names)};
}

Result<FileReader> AllocFile::read(const Range& range) const {
    if (range.offset < 0 || range.limit.value_or(0) < 0)
        return fail(Errc::invalid_argument, "offset and limit must not be negative");
    struct stat found{};
    if (::fstat(path_fd_.get(), &found) != 0) return fail_errno("cannot examine", path_, errno);
    if (S_ISDIR(found.st_mode))
        return fail(Errc::invalid_argument, path_ + " is a directory; list it instead");
    if (!S_ISREG(found.st_mode)) {
        return fail(Errc::invalid_argument, path_ + " is not a regular file (" +
                                                mode_text(found.st_mode) + ") and is not opened");
    }
    UniqueFd file = open_plain(path_fd_);
    if (!file.valid()) return fail_errno("cannot open", path_, errno);
    const std::int64_t size = found.st_size;
    const std::int64_t skipped = std::min(range.offset, size);
    const std::int64_t start = range.from_end ? size - skipped : skipped;
    if (range.follow) return FileReader{std::move(file), start, std::nullopt};
    const std::int64_t length = std::min(range.limit.value_or(size), size - start);
    return FileReader{std::move(file), start, start + length};
}

std::optional<FileInfo> FileListing::next() {
    while (at_ < names_.size()) {
        std::string& name = names_[at_++];
        const UniqueFd one{
            ::openat(directory_.get(), name.c_str(), O_PATH | O_NOFOLLOW | O_CLOEXEC)};
        if (!one.valid()) continue;  // deleted since it was listed
        if (auto info = describe(one, std::move(name))) return std::move(*info);
    }
    return std::nullopt;
}

Result<std::optional<FilePart>> FileReader::next(std::size_t size_bytes_max) {
    FilePart part;
    struct stat now{};
    if (::fstat(file_.get(), &now) != 0) return fail_errno("cannot examine", "the file", errno);
    if (!end_ && now.st_size < offset_) {
        offset_ = 0;
        part.event = "file truncated";
    }
    auto wanted = static_cast<std::int64_t>(size_bytes_max);
    if (end_) wanted = std::min(wanted, *end_ - offset_);
    part.offset = offset_;
    part.bytes.resize(static_cast<std::size_t>(wanted));
    ssize_t count = 0;
    do {
        count = ::pread(file_.get(), part.bytes.data(), part.bytes.size(), offset_);
    } while (count < 0 && errno == EINTR);
    if (count < 0) return fail_errno("cannot read", "the file", errno);
    part.bytes.resize(static_cast<std::size_t>(count));
    offset_ += count;
    if (count > 0 || !part.event.empty()) return part;
    if (end_ || now.st_nlink > 0 || deleted_) return std::nullopt;
    deleted_ = true;
    part.event = "file deleted";
    return part;
}

}  // namespace drover::drivers
