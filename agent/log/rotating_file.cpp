// Appends to a log file and rotates it: "audit.log" is renamed to "audit-UNIX_NANOSECONDS.log". See
// rotating_file.hpp.
#include "agent/log/rotating_file.hpp"

#include <algorithm>
#include <cerrno>
#include <system_error>
#include <utility>
#include <vector>

#include "io/disk/durable_file.hpp"
#include "io/os/directory.hpp"
#include "io/os/file_status.hpp"
#include "io/runtime/clock.hpp"

namespace drover::agent {
namespace {

constexpr std::size_t stamp_digits = 19;

tl::unexpected<Error> log_file_error(const std::filesystem::path& path, const char* action,
                                     int number) {
    return fail(Errc::internal, path.string() + " cannot be " + action + ": " +
                                    std::generic_category().message(number));
}

}  // namespace

RotatingFile::RotatingFile(std::filesystem::path path, unsigned mode, const Limits& limits)
    : path_{std::move(path)},
      mode_{mode},
      age_max_{limits.age},
      bytes_max_{limits.bytes},
      files_max_{limits.files} {}

RotatingFile::~RotatingFile() { close(); }

Result<void> RotatingFile::open() {
    const auto named = os::status_of(path_.string());
    auto held = descriptor_ >= 0 ? os::status_of(descriptor_) : std::nullopt;
    if (named && held && named->device == held->device && named->inode == held->inode) {
        bytes_ = static_cast<std::uint64_t>(held->size);
        return {};
    }
    close();
    if (auto created = io::make_directories(path_.parent_path()); !created) return created;
    // Without no_wait, opening a named pipe would block this thread until the pipe has a reader.
    descriptor_ = os::open_file(path_.string(), O_WRONLY | O_CREAT | O_APPEND | os::no_wait, mode_);
    if (descriptor_ < 0) return log_file_error(path_, "opened", errno);
    held = os::status_of(descriptor_);
    if (!held || !held->is_regular()) {
        close();
        return fail(Errc::invalid_argument, path_.string() + " is not a regular file");
    }
    if ((held->mode & 0777U) != mode_ && !os::set_mode(descriptor_, mode_)) {
        const int number = errno;
        close();
        return log_file_error(path_, "given its mode", number);
    }
    bytes_ = static_cast<std::uint64_t>(held->size);
    // With the creation time, rotation by age also works for an agent that restarts daily.
    created_ = os::creation_time_of(descriptor_).value_or(io::wall_now());
    return {};
}

Result<void> RotatingFile::append(std::string& lines) {
    if (auto opened = open(); !opened) return opened;
    if (bytes_ > 0 && age_max_ > Duration::zero() && io::wall_now() - created_ >= age_max_) {
        if (auto rotated = rotate(); !rotated) return rotated;
    }
    while (!lines.empty()) {
        const std::size_t size = fitting_bytes(lines);
        auto done = size == 0 ? rotate() : write(std::string_view{lines}.substr(0, size));
        if (!done) return done;
        lines.erase(0, size);
    }
    return {};
}

// Returns how many bytes of whole lines fit into the current file. An empty file accepts one line
// of any length.
std::size_t RotatingFile::fitting_bytes(const std::string& lines) const {
    if (bytes_max_ == 0 || bytes_ + lines.size() <= bytes_max_) return lines.size();
    if (bytes_ >= bytes_max_) return 0;
    const std::size_t end = lines.rfind('\n', bytes_max_ - bytes_ - 1);
    if (end != std::string::npos) return end + 1;
    return bytes_ == 0 ? lines.find('\n') + 1 : 0;
}

// Truncates a partial write, for example on a full disk, because the retry writes all of the lines
// again.
Result<void> RotatingFile::write(std::string_view lines) {
    for (std::size_t done = 0; done < lines.size();) {
        const ssize_t count = os::write_some(descriptor_, lines.data() + done, lines.size() - done);
        if (count > 0) {
            done += static_cast<std::size_t>(count);
        } else if (count == 0 || errno != EINTR) {
            const int number = count == 0 ? EIO : errno;
            if (!os::resize_file(descriptor_, static_cast<std::int64_t>(bytes_))) close();
            return log_file_error(path_, "written", number);
        }
    }
    bytes_ += lines.size();
    return {};
}

Result<void> RotatingFile::sync() const {
    if (descriptor_ < 0 || os::sync_data(descriptor_)) return {};
    return log_file_error(path_, "synced", errno);
}

Result<void> RotatingFile::rotate() {
    if (auto synced = sync(); !synced) return synced;
    std::filesystem::path aside = path_;
    aside.replace_filename(path_.stem().string() + "-" + std::to_string(io::wall_now().value()) +
                           path_.extension().string());
    if (!os::rename_file(path_.string(), aside.string()))
        return log_file_error(path_, "renamed", errno);
    remove_oldest();
    return open();
}

void RotatingFile::remove_oldest() const {
    if (files_max_ == 0) return;
    const std::string start = path_.stem().string() + "-";
    const std::string end = path_.extension().string();
    std::vector<std::filesystem::path> rotated;
    std::error_code error;
    for (std::filesystem::directory_iterator entry{path_.parent_path(), error};
         !error && entry != std::filesystem::directory_iterator{}; entry.increment(error)) {
        const std::string name = entry->path().filename().string();
        if (name.size() == start.size() + stamp_digits + end.size() && name.starts_with(start) &&
            name.ends_with(end) &&
            name.find_first_not_of("0123456789", start.size()) >= start.size() + stamp_digits)
            rotated.push_back(entry->path());
    }
    std::sort(rotated.begin(), rotated.end());
    for (std::size_t i = 0; i + files_max_ < rotated.size(); ++i)
        std::filesystem::remove(rotated[i], error);
}

void RotatingFile::close() {
    if (descriptor_ >= 0) ::close(std::exchange(descriptor_, -1));
}

}  // namespace drover::agent
