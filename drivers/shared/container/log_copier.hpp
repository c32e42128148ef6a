// Copies the output of one container, as the engine sends it, into the log files of its task. It
// knows how far it has come, so that neither a restart of the agent nor one of the engine loses or
// doubles a byte.
//
// The engine puts a time before every message, and begins a stream again at any time. What has been
// copied since the position was saved stands in the log files already: it is counted there, and as
// much is left out.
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
        std::string position_dir;  // closed to the task
        LogLimits limits;
    };

    using OnGap = std::function<void(const std::string& message)>;

    LogCopier(Place place, bool has_terminal, OnGap on_gap = {});

    // Opens the files, and goes on where an earlier agent ended.
    [[nodiscard]] Result<void> open();
    // A new stream begins now: the engine should send what is not older than this, in seconds.
    // `is_tail` says that the engine sends its last lines only, whatever their age.
    [[nodiscard]] std::int64_t begin_stream(bool is_tail = false);
    // Whether a tail would do, if it is long enough: some output has been copied.
    [[nodiscard]] bool has_position() const { return newest_time() != 0; }
    // The tail began too late, and nothing of it was copied.
    [[nodiscard]] bool is_tail_too_short() const { return start_ == Start::too_late; }
    void receive(std::string_view bytes);
    // Nothing more comes of this stream, which may have been cut anywhere.
    void end_stream();

private:
    struct Output {
        explicit Output(LogRotator files) : rotator{std::move(files)} {}

        LogRotator rotator;
        std::int64_t newest = 0;       // the time of the newest message that was copied
        std::int64_t newest_size = 0;  // of all messages with that time
        std::int64_t surplus = 0;      // copied after them, and still to come again
        // What a new stream repeats: everything older, and as much of this time.
        std::int64_t repeats_until = 0;
        std::int64_t repeats_size = 0;
    };

    // What the first message of a stream has shown.
    enum class Start : std::uint8_t { of_tail_awaited, awaited, checked, too_late };

    [[nodiscard]] std::int64_t newest_time() const;
    void check_start(std::int64_t time, std::string_view message);
    void receive_frames();
    void receive_lines();
    void copy(Output& output, std::string_view message);
    // Writes down the position, if it has changed.
    void save();

    Place place_;
    bool has_terminal_;
    OnGap on_gap_;
    std::array<Output, 2> outputs_;  // stdout, stderr
    std::string pending_;            // the beginning of a message
    std::int64_t unsaved_bytes_ = 0;
    bool changed_ = false;
    Start start_ = Start::checked;
};

}  // namespace drover::drivers
