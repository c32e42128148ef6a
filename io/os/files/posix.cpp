#include "io/os/files/posix.hpp"

#include <cerrno>
#include <chrono>

#include "io/os/directory.hpp"
#include "io/os/file_status.hpp"
#include "io/os/path.hpp"

namespace drover::drivers {
namespace {

Errc code_of(int error) {
    switch (error) {
        case ENOENT:
        case ENOTDIR:
            return Errc::not_found;
        case EACCES:
        case EPERM:
            return Errc::permission_denied;
        case EAGAIN:
        case EMFILE:
        case ENFILE:
        case ENOMEM:
            return Errc::overloaded;
        default:
            return Errc::internal;
    }
}

}  // namespace

void UniqueFd::reset(int fd) {
    if (fd_ >= 0) ::close(fd_);
    fd_ = fd;
}

std::string errno_text(int error) { return os::error_text(error); }

tl::unexpected<Error> fail_errno(std::string_view what, std::string_view path, int error) {
    std::string message{what};
    message += ' ';
    message += path;
    message += ": ";
    message += errno_text(error);
    return fail(code_of(error), std::move(message));
}

Result<std::string> read_file(const std::string& path, std::size_t size_max) {
    const UniqueFd file{os::open_file(path, O_RDONLY)};
    if (!file.valid()) return fail_errno("cannot open", path, errno);
    std::string content;
    std::array<char, 16384> buffer;
    while (true) {
        const ssize_t count = os::read_some(file.get(), buffer.data(), buffer.size());
        if (count < 0 && errno == EINTR) continue;
        if (count < 0) return fail_errno("cannot read", path, errno);
        if (count == 0) return content;
        content.append(buffer.data(), static_cast<std::size_t>(count));
        if (content.size() > size_max) {
            return fail(Errc::corrupt,
                        path + " is larger than " + std::to_string(size_max) + " bytes");
        }
    }
}

Result<void> write_fully(int fd, std::string_view bytes, std::string_view path) {
    while (!bytes.empty()) {
        const ssize_t count = os::write_some(fd, bytes.data(), bytes.size());
        if (count < 0 && errno == EINTR) continue;
        if (count < 0) return fail_errno("cannot write", path, errno);
        bytes.remove_prefix(static_cast<std::size_t>(count));
    }
    return {};
}

UniqueFd open_private(int directory, const std::string& name, int flags) {
    UniqueFd file{os::open_at(directory, name, flags | O_CREAT | os::no_follow, private_file)};
    const auto status = file.valid() ? os::status_of(file.get()) : std::nullopt;
    // Another name of it may lie anywhere: a task can plant one.
    if (status && status->is_regular() && status->links == 1 && (status->mode & 0077U) != 0) {
        os::set_mode(file.get(), private_file);
    }
    return file;
}

namespace {

// Through a descriptor, so that a link planted under this name is refused instead of followed.
Result<UniqueFd> make_and_open(const std::string& path) {
    for (std::size_t slash = path.find('/', 1); slash != std::string::npos;
         slash = path.find('/', slash + 1)) {
        const std::string parent = path.substr(0, slash);
        if (!os::make_directory(parent, private_directory) && errno != EEXIST) {
            return fail_errno("cannot create directory", parent, errno);
        }
    }
    if (!os::make_directory(path, private_directory) && errno != EEXIST) {
        return fail_errno("cannot create directory", path, errno);
    }
    UniqueFd made{os::open_file(path, O_RDONLY | os::only_directory | os::no_follow)};
    if (!made.valid()) return fail_errno("cannot open directory", path, errno);
    return made;
}

}  // namespace

Result<void> make_directories(const std::string& path) {
    auto made = make_and_open(path);
    if (!made) return tl::unexpected{made.error()};
    return {};
}

Result<void> make_directories(const std::string& path, unsigned mode) {
    const auto made = make_and_open(path);
    if (!made) return tl::unexpected{made.error()};
    const auto status = os::status_of(made->get());
    if (!status) return fail_errno("cannot examine", path, errno);
    // Changed past the process's umask, and only when needed: the owner may be somebody else.
    if (status->mode != mode && !os::set_mode(made->get(), mode)) {
        return fail_errno("cannot set the mode of", path, errno);
    }
    return {};
}

Result<void> replace_file(const std::string& directory, const std::string& name,
                          std::string_view bytes, Durability durability, unsigned mode) {
    const std::string path = directory + "/" + name;
    const std::string draft = path + ".tmp";
    const UniqueFd file = open_private(os::working_directory, draft, O_WRONLY | O_TRUNC);
    if (!file.valid()) return fail_errno("cannot create", draft, errno);
    if (auto written = write_fully(file.get(), bytes, draft); !written) return written;
    if (mode != private_file && !os::set_mode(file.get(), mode)) {
        return fail_errno("cannot set the mode of", draft, errno);
    }
    const bool sync = durability == Durability::power_loss;
    if (sync && !os::sync_file(file.get())) return fail_errno("cannot sync", draft, errno);
    if (!os::rename_file(draft, path)) return fail_errno("cannot rename", draft, errno);
    if (!sync) return {};
    const UniqueFd parent{os::open_file(directory, O_RDONLY | os::only_directory)};
    if (!parent.valid() || !os::sync_file(parent.get())) {
        return fail_errno("cannot sync", directory, errno);
    }
    return {};
}

bool is_plain_name(std::string_view name) {
    return !name.empty() && name != "." && name != ".." && name.size() <= 200 &&
           name.find('/') == std::string_view::npos && name.find('\0') == std::string_view::npos &&
           !os::is_reserved_name(name);
}

WallTime wall_now() {
    return WallTime{Duration{std::chrono::system_clock::now().time_since_epoch()}.count()};
}

}  // namespace drover::drivers
