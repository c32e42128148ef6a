#include "drivers/shared/logs/log_reader.hpp"

#include <cerrno>

#include "drivers/shared/logs/log_rotator.hpp"
#include "io/os/file_status.hpp"

namespace drover::drivers {
namespace {

constexpr int files_at_a_time = 64;

}  // namespace

Result<std::string> log_prefix_of(const std::string& task, LogStream stream) {
    if (!is_plain_name(task)) {
        return fail(Errc::invalid_argument, "task name \"" + task + "\" cannot be a file name");
    }
    return task + (stream == LogStream::out ? ".stdout" : ".stderr");
}

LogReader::LogReader(std::string log_dir, std::string prefix)
    : log_dir_{std::move(log_dir)}, prefix_{std::move(prefix)} {}

Result<LogReader> LogReader::open(const std::string& log_dir, const std::string& task,
                                  LogStream stream, LogOrigin origin, std::int64_t offset_bytes) {
    if (offset_bytes < 0) {
        return fail(Errc::invalid_argument,
                    "offset " + std::to_string(offset_bytes) + " must not be negative");
    }
    const auto prefix = log_prefix_of(task, stream);
    if (!prefix) return tl::unexpected{prefix.error()};
    LogReader reader{log_dir, *prefix};
    using Order = LogBacklog::Order;
    Seek& seek = reader.seek_.emplace(
        Seek{origin, offset_bytes,
             LogBacklog{origin == LogOrigin::start ? Order::oldest_first : Order::newest_first}});
    return seek.files.begin_listing(log_dir, *prefix, 0)
        .and_then([&] { return reader.seek_some(seek); })
        .map([&] { return std::move(reader); });
}

Result<void> LogReader::seek_some(Seek& seek) {
    if (auto listed = seek.files.list_some(); !listed || seek.files.is_listing()) return listed;
    const bool is_backward = seek.origin == LogOrigin::end;
    for (int i = 0; !seek.files.empty(); ++i) {
        if (i == files_at_a_time) return {};
        const auto passed = file_.valid() ? std::optional{number_} : std::nullopt;
        const auto size = open_file(seek.files.front());
        seek.files.pop();
        if (!size && size.error().code == Errc::not_found) continue;  // it was rotated away
        if (!size) return tl::unexpected{size.error()};
        if (is_backward && passed) later_.add(*passed);
        const std::int64_t skipped = std::min(seek.bytes_left, *size);
        offset_ = is_backward ? *size - skipped : skipped;
        seek.bytes_left -= skipped;
        if (is_backward ? seek.bytes_left == 0 : skipped < *size) break;
    }
    if (!file_.valid()) {
        return fail(Errc::not_found, "task \"" + prefix_.substr(0, prefix_.rfind('.')) +
                                         "\" has written no log in " + log_dir_);
    }
    if (!is_backward) later_ = std::move(seek.files);
    seek_.reset();
    return {};
}

Result<std::int64_t> LogReader::open_file(std::uint64_t number) {
    const std::string name = prefix_ + "." + std::to_string(number), path = log_dir_ + "/" + name;
    UniqueFd file = open_log_file(log_dir_, name, O_RDONLY);
    if (!file.valid()) return fail_errno("cannot open log file", path, errno);
    const auto status = os::status_of(file.get());
    if (!status) return fail_errno("cannot examine", path, errno);
    if (!status->is_regular()) return fail(Errc::conflict, path + " is no plain file");
    file_ = std::move(file);
    number_ = number;
    offset_ = 0;
    return status->size;
}

Result<std::optional<LogChunk>> LogReader::read(std::size_t size_bytes_max) {
    LogChunk chunk;
    chunk.file = prefix_ + "." + std::to_string(number_);
    const auto status = os::status_of(file_.get());
    if (!status) return fail_errno("cannot examine", chunk.file, errno);
    if (status->size == offset_) return std::nullopt;
    if (status->size < offset_) {
        offset_ = 0;
        chunk.truncated = true;
    }
    chunk.offset = offset_;
    size_bytes_max = std::min(size_bytes_max, static_cast<std::size_t>(status->size - offset_));
    chunk.bytes.resize(size_bytes_max);
    ssize_t count = 0;
    do {
        count = os::read_at(file_.get(), chunk.bytes.data(), size_bytes_max, offset_);
    } while (count < 0 && errno == EINTR);
    if (count < 0) return fail_errno("cannot read", chunk.file, errno);
    chunk.bytes.resize(static_cast<std::size_t>(count));
    offset_ += count;
    if (count == 0 && !chunk.truncated) return std::nullopt;
    return chunk;
}

bool LogReader::has_successor() const {
    const auto status = os::status_at(open_log_directory(log_dir_).get(),
                                      prefix_ + "." + std::to_string(number_ + 1), os::no_follow);
    return status && status->is_regular();
}

// A directory's time is coarse, so the removal of the open file counts as a change of its own.
bool LogReader::has_directory_changed() {
    const auto directory = os::status_of(log_dir_, os::no_follow),
               file = os::status_of(file_.get());
    if (!directory || !file) return true;
    const std::pair now{directory->modified, file->links == 0};
    return std::exchange(listed_at_, now) != now;
}

// A listing is needed only after a gap in the numbers, such as when the writer has overtaken us.
Result<void> LogReader::find_later_files() {
    const auto needs_files = [this] { return later_.empty() && !later_.is_listing(); };
    if (needs_files() && !has_successor() && has_directory_changed()) {
        if (auto begun = later_.begin_listing(log_dir_, prefix_, number_ + 1); !begun) return begun;
    }
    if (auto listed = later_.list_some(); !listed) return listed;
    if (needs_files() && has_successor()) later_.add(number_ + 1);
    return {};
}

Result<std::optional<LogChunk>> LogReader::read_across_files(std::size_t size_bytes_max) {
    for (int i = 0; i < files_at_a_time; ++i) {
        auto chunk = read(size_bytes_max);
        if (!chunk || *chunk) return chunk;
        if (auto found = find_later_files(); !found) return tl::unexpected{found.error()};
        if (later_.is_listing()) break;
        if (later_.empty()) return std::nullopt;
        // The next file exists, so this one is complete, but it may have been completed after we
        // looked: read it once more before leaving it.
        chunk = read(size_bytes_max);
        if (!chunk || *chunk) return chunk;
        // Rotated away between the listing and now, or planted by the task: the one after it is
        // next. Only a shortage of the host's is worth coming back for.
        const auto opened = open_file(later_.front());
        if (!opened && opened.error().code == Errc::overloaded)
            return tl::unexpected{opened.error()};
        later_.pop();
        if (!opened && opened.error().code != Errc::not_found && later_.empty())
            return std::nullopt;
    }
    is_busy_ = true;
    return std::nullopt;
}

Result<std::optional<LogChunk>> LogReader::next(std::size_t size_bytes_max) {
    if (seek_) {
        if (auto sought = seek_some(*seek_); !sought) return tl::unexpected{sought.error()};
    }
    is_busy_ = seek_.has_value();
    if (is_busy_) return std::nullopt;
    return read_across_files(std::max<std::size_t>(size_bytes_max, 1));
}

}  // namespace drover::drivers
