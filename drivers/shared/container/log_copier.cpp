#include "drivers/shared/container/log_copier.hpp"

#include <sys/stat.h>

#include <sstream>

#include "drivers/shared/container/runtime/frames.hpp"
#include "drivers/shared/container/runtime/runtime_api.hpp"

namespace drover::drivers {
namespace {

// Runtimes split longer lines into messages of this size.
constexpr std::size_t line_part_size = 16384;
constexpr std::int64_t unsaved_bytes_max = 256 * 1024;
constexpr std::int64_t second = 1'000'000'000;
constexpr const char* position_file = "logs";

struct FilePosition {
    std::uint64_t number = 0;
    std::int64_t size = 0;
};

std::int64_t size_of(const std::string& directory, const std::string& prefix,
                     std::uint64_t number) {
    struct stat info{};
    const std::string path = directory + "/" + prefix + "." + std::to_string(number);
    return ::lstat(path.c_str(), &info) == 0 ? std::int64_t{info.st_size} : 0;
}

// Returns how many bytes the log files hold after `position`.
std::int64_t size_after(const std::string& directory, const std::string& prefix,
                        FilePosition position) {
    std::int64_t size = 0;
    for (const auto number :
         log_file_numbers(directory, prefix).value_or(std::vector<std::uint64_t>{})) {
        if (number < position.number) continue;
        size += size_of(directory, prefix, number);
        if (number == position.number) size -= std::min(position.size, size);
    }
    return size;
}

std::string prefix_of(const std::string& task, std::size_t output) {
    return task + (output == 0 ? ".stdout" : ".stderr");
}

struct Message {
    std::optional<WallTime> time;
    std::string_view content;
};

// Splits a message such as "2026-12-24T13:44:24.000000001Z text" into time and content.
Message read_message(std::string_view message) {
    const std::size_t space = message.find(' ');
    if (space > 40) return {std::nullopt, message};  // also true if there is no space
    const auto time = parse_time(message.substr(0, space));
    return {time, time ? message.substr(space + 1) : message};
}

}  // namespace

LogCopier::LogCopier(Place place, bool has_terminal, OnGap on_gap)
    : place_{std::move(place)},
      has_terminal_{has_terminal},
      on_gap_{std::move(on_gap)},
      outputs_{Output{LogRotator{place_.log_dir, prefix_of(place_.task, 0), place_.limits}},
               Output{LogRotator{place_.log_dir, prefix_of(place_.task, 1), place_.limits}}} {}

Result<void> LogCopier::open() {
    const std::string path = place_.position_dir + "/" + position_file;
    const auto saved = read_file(path, 4096);
    std::istringstream position{saved.value_or("")};
    for (std::size_t i = 0; i < outputs_.size(); ++i) {
        Output& output = outputs_[i];
        FilePosition written;
        position >> output.newest >> output.newest_size >> output.surplus >> written.number >>
            written.size;
        if (position) {
            output.surplus += size_after(place_.log_dir, prefix_of(place_.task, i), written);
        } else {
            output.newest = output.newest_size = output.surplus = 0;
        }
        if (auto opened = output.rotator.open(); !opened) return opened;
    }
    changed_ = true;
    save();
    return {};
}

void LogCopier::save() {
    if (!changed_) return;
    std::ostringstream position;
    for (std::size_t i = 0; i < outputs_.size(); ++i) {
        const Output& output = outputs_[i];
        const std::uint64_t number = output.rotator.number();
        const FilePosition written{number,
                                   size_of(place_.log_dir, prefix_of(place_.task, i), number)};
        position << output.newest << ' ' << output.newest_size << ' ' << output.surplus << ' '
                 << written.number << ' ' << written.size << '\n';
    }
    // If saving fails, the older position still works, because open() counts the bytes written
    // since.
    (void)replace_file(place_.position_dir, position_file, position.str(),
                       Durability::process_crash);
    changed_ = false;
    unsaved_bytes_ = 0;
}

std::int64_t LogCopier::newest_time() const {
    return std::max(outputs_[0].newest, outputs_[1].newest);
}

// Detects lost output. A complete stream repeats the newest message that was copied, so a stream
// that starts later means that the runtime has rotated its log in the meantime.
void LogCopier::check_start(std::int64_t time, std::string_view message) {
    const bool is_tail = start_ == Start::of_tail_awaited;
    start_ = is_tail && time >= newest_time() ? Start::too_late : Start::checked;
    if (is_tail || !has_position() || time <= newest_time()) return;
    for (Output& output : outputs_) output.surplus = 0;  // the copied bytes will not be resent
    const std::string until{message.substr(0, message.find(' '))};
    const std::string cause = ": the container runtime rotated its log before the agent read it";
    (void)outputs_[1].rotator.write("drover: output is missing before " + until + cause + "\n");
    if (on_gap_) {
        const std::int64_t seconds = (time - newest_time() - 1) / second + 1;
        on_gap_("Output of up to " + std::to_string(seconds) + " s before " + until +
                " is missing" + cause + ". Raise max_files or max_file_size in the logs block");
    }
    changed_ = true;
    save();
}

std::int64_t LogCopier::begin_stream(bool is_tail) {
    pending_.clear();
    start_ = is_tail ? Start::of_tail_awaited : Start::awaited;
    const std::int64_t newest = newest_time();
    for (Output& output : outputs_) {
        output.repeats_until = output.newest;
        output.repeats_size = output.newest_size;
    }
    // Go back one more second, because stdout and stderr can be slightly out of order.
    return newest == 0 || is_tail ? 0 : newest / second - 1;
}

void LogCopier::receive(std::string_view bytes) {
    const bool had_position = has_position();
    pending_.append(bytes);
    if (has_terminal_) {
        receive_lines();
    } else {
        receive_frames();
    }
    // Save the first position immediately, because a restarted agent needs it to detect lost
    // output.
    if (unsaved_bytes_ > unsaved_bytes_max || had_position != has_position()) save();
}

void LogCopier::end_stream() {
    // Copy an unterminated last line, since it may never be completed. If the next stream repeats
    // it, the copied part is skipped.
    if (has_terminal_ && read_message(pending_).time) copy(outputs_[0], pending_);
    pending_.clear();
    save();
}

void LogCopier::receive_frames() {
    take_frames(pending_, [this](std::string_view message, bool is_stderr) {
        copy(outputs_[is_stderr ? 1 : 0], message);
    });
}

// Terminal output is not framed: a message is a line, or a 16 KiB part of a long line.
void LogCopier::receive_lines() {
    std::string_view left = pending_;
    while (true) {
        const std::size_t end = left.find('\n');
        if (end == std::string_view::npos) break;
        std::string_view line = left.substr(0, end + 1);
        left.remove_prefix(end + 1);
        std::size_t time_size = line.find(' ') + 1;
        while (line.size() > time_size + line_part_size) {
            const std::size_t part = time_size + line_part_size;
            if (!read_message(line.substr(part)).time) break;
            copy(outputs_[0], line.substr(0, part));
            line.remove_prefix(part);
            time_size = line.find(' ') + 1;
        }
        copy(outputs_[0], line);
    }
    pending_.erase(0, pending_.size() - left.size());
}

void LogCopier::copy(Output& output, std::string_view message) {
    auto [time, content] = read_message(message);
    if (time && (start_ == Start::awaited || start_ == Start::of_tail_awaited)) {
        check_start(time->value(), message);
    }
    if (is_tail_too_short()) return;
    if (time) {
        const std::int64_t at = time->value();
        if (at < output.repeats_until) return;
        if (at == output.repeats_until) {
            const std::size_t known =
                std::min(content.size(), static_cast<std::size_t>(output.repeats_size));
            output.repeats_size -= static_cast<std::int64_t>(known);
            content.remove_prefix(known);
        } else {
            output.repeats_until = 0;  // stop skipping, since the clock may be set back later
        }
        if (at > output.newest) {
            output.newest = at;
            output.newest_size = 0;
        }
        if (at == output.newest) output.newest_size += static_cast<std::int64_t>(content.size());
    }
    const std::size_t copied = std::min(content.size(), static_cast<std::size_t>(output.surplus));
    output.surplus -= static_cast<std::int64_t>(copied);
    content.remove_prefix(copied);
    if (content.empty()) return;
    (void)output.rotator.write(content);  // ignore errors: a full disk must not stop the task
    unsaved_bytes_ += static_cast<std::int64_t>(content.size());
    changed_ = true;
}

}  // namespace drover::drivers
