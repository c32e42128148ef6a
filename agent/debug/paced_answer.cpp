// Streams a Producer's output, and implements the log producers. See paced_answer.hpp.
#include "agent/debug/paced_answer.hpp"

#include <filesystem>
#include <fstream>

#include "agent/log/subscription.hpp"
#include "io/runtime/clock.hpp"

namespace drover::agent {
namespace {

constexpr std::size_t produced_chunk_bytes = std::size_t{64} << 10;
constexpr Duration full_receiver_pause = std::chrono::milliseconds{20};
constexpr Duration monitor_pause = std::chrono::milliseconds{100};
constexpr Duration monitor_heartbeat = std::chrono::seconds{1};

class ProducedReading : public FileStream {
public:
    ProducedReading(Poller& poller, Producer producer, FileReceiver receiver)
        : producer_{std::move(producer)},
          receiver_{std::move(receiver)},
          turn_{poller.begin([this] { return poll_once(); })} {}

private:
    std::optional<Duration> poll_once() {
        if (!step_.bytes) {
            auto next = producer_();
            if (!next) {
                receiver_.on_end(next.error());
                return std::nullopt;
            }
            step_ = std::move(*next);
            sent_ = 0;
        }
        while (step_.bytes) {
            FileChunk chunk;
            chunk.bytes = next_chunk();
            const ChunkResult taken = receiver_.on_chunk(chunk);
            if (taken == ChunkResult::later) return full_receiver_pause;
            if (taken == ChunkResult::never) return std::nullopt;
            sent_ += chunk.bytes.size();
            if (sent_ == step_.bytes->size()) step_.bytes.reset();
        }
        if (!step_.pause) receiver_.on_end({});
        return step_.pause;
    }

    // A chunk ends at a line break if possible, because log readers decode each frame separately.
    [[nodiscard]] std::string next_chunk() const {
        std::string bytes = step_.bytes->substr(sent_, produced_chunk_bytes);
        const std::size_t line_end = bytes.rfind('\n');
        if (bytes.size() == produced_chunk_bytes && line_end != std::string::npos)
            bytes.resize(line_end + 1);
        return bytes;
    }

    const Producer producer_;
    const FileReceiver receiver_;
    Produced step_;
    std::size_t sent_{};
    const std::unique_ptr<Poller::Handle> turn_;
};

}  // namespace

std::unique_ptr<FileStream> read_produced(Poller& poller, Producer producer,
                                          FileReceiver receiver) {
    return std::make_unique<ProducedReading>(poller, std::move(producer), std::move(receiver));
}

Result<Producer> log_monitor(const std::string& level, bool as_json) {
    const auto parsed_level = parse_log_level(level);
    if (!parsed_level) return fail(Errc::invalid_argument, "Unknown log level: " + level);
    const auto watch = std::make_shared<LogSubscription>(*parsed_level, as_json);
    log(LogLevel::debug, "monitor", "a monitor has subscribed to this log");
    return Producer{[watch, heartbeat_at = Instant{}]() mutable -> Result<Produced> {
        std::string lines = watch->take();
        const Instant now = io::now();
        if (lines.empty() && now < heartbeat_at) return Produced{{}, monitor_pause};
        heartbeat_at = now + monitor_heartbeat;
        return Produced{std::move(lines), monitor_pause};
    }};
}

Result<Producer> log_file_content(const Config& config) {
    std::string path = config.log_outputs.file;
    if (path.empty()) return fail(Errc::invalid_argument, "No nomad log file defined");
    std::error_code error;
    if (std::filesystem::is_directory(path, error)) path += "/nomad.log";
    // The file stays open, so a log rotation during the download has no effect on it.
    const auto file = std::make_shared<std::ifstream>(path, std::ios::binary);
    const std::uintmax_t size = std::filesystem::file_size(path, error);
    if (error || !*file) return fail(Errc::internal, "log_file " + path + " cannot be read");
    return Producer{[file, left = size]() mutable -> Result<Produced> {
        std::string bytes(std::min<std::uintmax_t>(left, produced_chunk_bytes), '\0');
        file->read(bytes.data(), static_cast<std::streamsize>(bytes.size()));
        bytes.resize(static_cast<std::size_t>(file->gcount()));
        left -= bytes.size();
        if (left == 0 || bytes.empty()) return Produced{std::move(bytes)};
        return Produced{std::move(bytes), Duration{}};
    }};
}

}  // namespace drover::agent
