// See alloc_files.hpp. The kernel resolves each path beneath the allocation directory in one call,
// so a task cannot swap a directory for a symlink between check and use. Later checks examine the
// opened file, not the requested path.
#include "drivers/shared/alloc_dir/alloc_files.hpp"

#include <algorithm>
#include <cerrno>

#include "drivers/shared/alloc_dir/content_type.hpp"
#include "io/os/directory.hpp"
#include "io/os/file_status.hpp"

namespace drover::drivers {
namespace {

constexpr std::size_t entries_max = 100'000;
constexpr std::size_t beginning_bytes = 512;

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
        case EINVAL:
            return fail(Errc::invalid_argument,
                        path + " cannot be the name of a file on this node");
        case ENOSYS:
        case EPERM:
            return fail(Errc::unsupported,
                        "files of allocations cannot be read here: the kernel refuses openat2, "
                        "which Linux offers from 5.6 on");
        default:
            return fail_errno("cannot find", path, error);
    }
}

std::string mode_text(const os::FileStatus& status) {
    using Kind = os::FileStatus::Kind;
    const unsigned mode = status.mode;
    std::string text;
    if (status.kind == Kind::directory) text += 'd';
    if (status.kind == Kind::link) text += 'L';
    if (status.kind == Kind::block) text += 'D';
    if (status.kind == Kind::pipe) text += 'p';
    if (status.kind == Kind::socket) text += 'S';
    if ((mode & 04000U) != 0) text += 'u';
    if ((mode & 02000U) != 0) text += 'g';
    if (status.kind == Kind::character) text += "Dc";
    if ((mode & 01000U) != 0) text += 't';
    if (text.empty()) text = "-";
    constexpr std::string_view letters = "rwxrwxrwx";
    for (unsigned i = 0; i < letters.size(); ++i)
        text += (mode & (0400U >> i)) != 0 ? letters[i] : '-';
    return text;
}

std::string beginning_of(const UniqueFd& place) {
    const UniqueFd file{os::reopen_for_reading(place.get())};
    std::string bytes(beginning_bytes, '\0');
    const ssize_t size = file.valid() ? os::read_at(file.get(), bytes.data(), bytes.size(), 0) : 0;
    bytes.resize(static_cast<std::size_t>(std::max<ssize_t>(size, 0)));
    return bytes;
}

Result<FileInfo> describe(const UniqueFd& place, std::string name) {
    const auto found = os::status_of(place.get());
    if (!found) return fail_errno("cannot examine", name, errno);
    FileInfo info;
    info.is_directory = found->is_directory();
    info.size_bytes = found->size;
    info.mode = mode_text(*found);
    info.modified_ns = found->modified.value();
    if (found->is_regular()) info.content_type = content_type_of(name, beginning_of(place));
    info.name = std::move(name);
    return info;
}

}  // namespace

Result<AllocFile> AllocFile::find(const std::string& alloc_dir, const std::string& path) {
    if (path.contains('\0'))
        return fail(Errc::invalid_argument, "the path must not contain a NUL character");
    const UniqueFd root{
        os::open_file(alloc_dir, os::only_path | os::only_directory | os::no_follow)};
    if (!root.valid()) return fail_errno("cannot open", alloc_dir, errno);
    const std::size_t start = path.find_first_not_of('/');
    const std::string within = start == std::string::npos ? "." : path.substr(start);
    UniqueFd found{os::open_beneath(root.get(), within, os::only_path, os::Steps::no_mounts)};
    // A secrets directory may be a separate mount. Resolve across mounts, so that the error can say
    // that the file is secret.
    const bool is_elsewhere = !found.valid() && errno == EXDEV;
    if (is_elsewhere) found.reset(os::open_beneath(root.get(), within, os::only_path));
    if (!found.valid()) return cannot_find(path, is_elsewhere ? EXDEV : errno);
    const std::string top = os::path_of(root.get());
    const std::string place = os::path_of(found.get());
    if (top.empty() || (place != top && !place.starts_with(top + "/"))) return leads_outside(path);
    if (place != top && is_secret(std::string_view{place}.substr(top.size() + 1)))
        return fail(Errc::permission_denied, "Reading secret file prohibited: " + path);
    if (is_elsewhere) return leads_outside(path);
    return AllocFile{std::move(found), path};
}

Result<FileInfo> AllocFile::info() const {
    const std::string place = os::path_of(path_fd_.get());
    return describe(path_fd_, place.substr(place.rfind('/') + 1));
}

Result<FileListing> AllocFile::list() const {
    auto listed = os::names_in(path_fd_.get(), entries_max + 1);
    if (!listed && errno == ENOTDIR)
        return fail(Errc::invalid_argument, path_ + " is not a directory");
    if (!listed) return fail_errno("cannot open", path_, errno);
    std::vector<std::string> names = std::move(*listed);
    if (names.size() > entries_max) {
        return fail(Errc::unsupported, path_ + " holds more than " + std::to_string(entries_max) +
                                           " files, too many to list; ask for one by its name");
    }
    std::erase_if(names, [](const std::string& name) { return !is_plain_name(name); });
    std::sort(names.begin(), names.end());
    return FileListing{UniqueFd{os::open_at(path_fd_.get(), ".", os::only_path)}, std::move(names)};
}

Result<FileReader> AllocFile::read(const Range& range) const {
    if (range.offset < 0 || range.limit.value_or(0) < 0)
        return fail(Errc::invalid_argument, "offset and limit must not be negative");
    const auto found = os::status_of(path_fd_.get());
    if (!found) return fail_errno("cannot examine", path_, errno);
    if (found->is_directory())
        return fail(Errc::invalid_argument, path_ + " is a directory; list it instead");
    if (!found->is_regular()) {
        return fail(Errc::invalid_argument,
                    path_ + " is not a regular file (" + mode_text(*found) + ") and is not opened");
    }
    UniqueFd file{os::reopen_for_reading(path_fd_.get())};
    if (!file.valid()) return fail_errno("cannot open", path_, errno);
    const std::int64_t size = found->size;
    const std::int64_t skipped = std::min(range.offset, size);
    const std::int64_t start = range.from_end ? size - skipped : skipped;
    if (range.follow) return FileReader{std::move(file), start, std::nullopt};
    const std::int64_t length = std::min(range.limit.value_or(size), size - start);
    return FileReader{std::move(file), start, start + length};
}

std::optional<FileInfo> FileListing::next() {
    while (at_ < names_.size()) {
        std::string& name = names_[at_++];
        const UniqueFd one{os::open_at(directory_.get(), name, os::only_path | os::no_follow)};
        if (!one.valid()) continue;  // deleted since it was listed
        if (auto info = describe(one, std::move(name))) return std::move(*info);
    }
    return std::nullopt;
}

Result<std::optional<FilePart>> FileReader::next(std::size_t size_bytes_max) {
    FilePart part;
    const auto now = os::status_of(file_.get());
    if (!now) return fail_errno("cannot examine", "the file", errno);
    if (!end_ && now->size < offset_) {
        offset_ = 0;
        part.event = "file truncated";
    }
    auto wanted = static_cast<std::int64_t>(size_bytes_max);
    if (end_) wanted = std::min(wanted, *end_ - offset_);
    part.offset = offset_;
    part.bytes.resize(static_cast<std::size_t>(wanted));
    ssize_t count = 0;
    do {
        count = os::read_at(file_.get(), part.bytes.data(), part.bytes.size(), offset_);
    } while (count < 0 && errno == EINTR);
    if (count < 0) return fail_errno("cannot read", "the file", errno);
    part.bytes.resize(static_cast<std::size_t>(count));
    offset_ += count;
    if (count > 0 || !part.event.empty()) return part;
    if (end_ || now->links > 0 || deleted_) return std::nullopt;
    deleted_ = true;
    part.event = "file deleted";
    return part;
}

}  // namespace drover::drivers
