// Copies a container's output from the runtime into the task's log files. The copier saves its
// position, so restarting the agent or the runtime neither loses nor duplicates output.
//
// The runtime timestamps every message and can replay the log from any time. Bytes that were copied
// after the last saved position are counted in the log files and skipped in the replay.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "drivers/shared/logs/log_rotator.hpp"

namespace drover::drivers {

class LogCopier {
public:
    struct Place {
        std::string log_dir;
        std::string task;
        std::string position_dir;  // must not be accessible to the task
        LogLimits limits;
    };

    using OnGap = std::function<void(const std::string& message)>;

    LogCopier(Place place, bool has_terminal, OnGap on_gap = {});

    // Opens the log files and resumes from the saved position.
    [[nodiscard]] Result<void> open();
    // Prepares for a new stream, and returns the Unix time in seconds from which to request it.
    // `is_tail` means that the stream holds only the last lines of the log, whatever their age.
    [[nodiscard]] std::int64_t begin_stream(bool is_tail = false);
    // Whether any output has been copied, in which case a tail may be enough to resume.
    [[nodiscard]] bool has_position() const { return newest_time() != 0; }
    // Whether the tail started after the saved position. Nothing is copied from such a tail.
    [[nodiscard]] bool is_tail_too_short() const { return start_ == Start::too_late; }
    void receive(std::string_view bytes);
    // Ends the current stream, which may have been cut off at any byte.
    void end_stream();

private:
    struct Output {
        explicit Output(LogRotator files) : rotator{std::move(files)} {}

        LogRotator rotator;
        std::int64_t newest = 0;       // timestamp of the newest copied message
        std::int64_t newest_size = 0;  // bytes copied with that timestamp
        std::int64_t surplus = 0;      // bytes copied after the saved position, still to be skipped
        // A new stream repeats, and the copier skips, all messages before repeats_until and the
        // first repeats_size bytes with that timestamp.
        std::int64_t repeats_until = 0;
        std::int64_t repeats_size = 0;
    };

    // The result of checking the first message of the current stream.
    enum class Start : std::uint8_t { of_tail_awaited, awaited, checked, too_late };

    [[nodiscard]] std::int64_t newest_time() const;
    void check_start(std::int64_t time, std::string_view message);
    void receive_frames();
    void receive_lines();
    void copy(Output& output, std::string_view message);
    // Saves the position if it has changed.
    void save();

    Place place_;
    bool has_terminal_;
    OnGap on_gap_;
    std::array<Output, 2> outputs_;  // stdout, stderr
    std::string pending_;            // bytes of an incomplete message
    std::int64_t unsaved_bytes_ = 0;
    bool changed_ = false;
    Start start_ = Start::checked;
};

}  // namespace drover::drivers
